//! Code for client libraries. A program in `clients` contains it, and causes the faults.

use std::fs;
use std::process::Command;

use anyhow::{Result, ensure};

use super::{all_situations, text};
use crate::network::Host;
use crate::recording::Observed;
use crate::server::{Server, installed};
use crate::zookeeper;

/// Line of a program that stands for the code.
const CODE: &str = "// The code of the page";

pub(super) fn node_redlock() -> Result<Observed> {
    let host = Host::new()?;
    let mut servers = Vec::new();
    for port in 7001..7006 {
        let program = installed("redis-8/bin/redis-server");
        let mut server = Server::new(&host, [program, "--port".into(), port.to_string()])?;
        server.start()?;
        servers.push(server);
    }
    let code = text("kind = \"redlock\", ttl = \"3s\"", "", "unfenced")?;
    let folder = crate::server::folder()?;
    let program = include_str!("../clients/redlock-code.cjs");
    let import = "const Redlock = require(\"redlock\").default;";
    fs::write(folder.join("code.cjs"), format!("{program}\n{import}\n{code}\ncheck(withLock);\n"))?;
    let mut node = host.command(&installed("tools/bin/node"));
    passes(
        node.env("NODE_PATH", installed("node-redlock-5/node_modules")).arg("code.cjs").current_dir(folder),
    )
}

/// Compiles and runs code for Curator. `function` calls its argument with the token.
pub(super) fn curator(client: &str, function: &str) -> Result<Observed> {
    let system = &zookeeper::systems()[0];
    let ensemble = zookeeper::Ensemble::new(system, 1, 2_000)?;
    let server = &ensemble.0[0];
    let code = text("kind = \"zookeeper\", ttl = \"12s\"", &format!("client = \"{client}\","), "unfenced")?;
    let program =
        include_str!("../clients/CuratorCode.java").replace("withLock", function).replace(CODE, &code);
    let folder = crate::server::folder()?;
    fs::write(folder.join("CuratorCode.java"), program)?;
    let mut java = server.host.command(&installed("tools/bin/java"));
    java.args(["-cp", &system.program("*"), "CuratorCode.java", &server.id()?.to_string()]);
    passes(java.current_dir(folder))
}

fn passes(program: &mut Command) -> Result<Observed> {
    let output = program.output()?;
    let said = String::from_utf8_lossy(&output.stdout);
    ensure!(said.lines().any(|line| line == "passed"), "{said}{}", String::from_utf8_lossy(&output.stderr));
    Ok(all_situations())
}
