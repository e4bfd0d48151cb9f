// Like blocks.js, with the WebAssembly module inside the script. Development servers use this file,
// because they move a package's scripts to another folder without the files next to them.
import "./inline.js";

export { createFigures } from "./blocks.js";
