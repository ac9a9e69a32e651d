package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.text.PathResolver;
import org.vexor.node.settings.SecretFile;
import org.vexor.node.settings.ServiceLayout;
import org.vexor.node.status.StatusServer;
import org.vexor.solana.crypto.KeypairFile;

/// Tests that `config check`, `doctor` and `status` see the services' file as the services do.
final class ServiceFileTest {
  @TempDir private Path root;
  private Path state = Path.of("");

  @BeforeEach
  void createConfigurationDirectory() throws IOException {
    state = root.resolve("state");
    Files.createDirectory(root.resolve("etc"));
  }

  /// Runs a command while the services' file is `toml`, with a line break for each `;`.
  private CliRun run(String toml, String... arguments) throws IOException {
    Path file = Files.writeString(root.resolve("etc/vexor.toml"), toml.replace(";", "\n"));
    var out = new StringWriter();
    var err = new StringWriter();
    int exitCode =
        ((ConfiguredCommandLine) VexorCommand.commandLine(Map.of(), arguments))
            .withService(new ServiceLayout(file, state, root.resolve("log"), root.resolve("run")))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments);
    return new CliRun(exitCode, out.toString(), err.toString());
  }

  private CliRun check(String toml) throws IOException {
    return run(toml, "config", "check");
  }

  @Test
  void theLayoutIsThatOfTheUnits() throws IOException {
    for (String name : new String[] {"vexor", "vexor-proxy", "vexor-aggregate"}) {
      String unit = Files.readString(Path.of("../packaging", name + ".service"));
      assertTrue(unit.contains("--config " + ServiceLayout.PACKAGED.file()), name);
      assertTrue(
          unit.contains("WorkingDirectory=" + ServiceLayout.PACKAGED.stateDirectory()), name);
    }
  }

  @Test
  void pathsAreRelativeToTheStateDirectory() throws IOException {
    // The tests' working directory has a pom.xml, and neither directory of the services exists yet.
    String outputs =
        "[run];shred_version=1;rpc='localhost';ledger='pom.xml';events='~/e';log='"
            + root
            + "/log/l';";
    assertEquals("", check(outputs).err());
    assertTrue(check(outputs + "identity='id'").err().contains(state + "/id: no such file"));
    KeypairFile.generate(Files.createDirectory(state).resolve("id"), false);
    Files.writeString(state.resolve("capture"), "");
    Files.writeString(root.resolve("etc/auth"), "bearer a 0123456789abcdef");
    assertEquals(
        "",
        check(
                outputs
                    + "identity='id';source='file:capture';[masque];enabled=true;proxy_host='h';auth='auth'")
            .err());
  }

  @Test
  void aCredentialsFileIsNotMistakenForAnInlineSecret() throws IOException {
    Files.writeString(root.resolve("etc/Clients2"), "bearer a 0123456789abcdef");
    CliRun valid = check("[proxy];listen='127.0.0.1:1';self_signed='pki';auth='Clients2'");
    assertEquals(0, valid.exitCode(), valid.err());
    String error = check("[aggregate];listen=2;token='0123456789abcdef'").err();
    assertTrue(error.contains("aggregate.token: " + SecretFile.FILE_EXPECTED), error);
    assertEquals(
        0, check("[run];shred_version=1;rpc='localhost';report_token='unused1'").exitCode());
  }

  @Test
  void aTildeIsTheHomeDirectoryInOtherFiles() throws IOException {
    Path home = PathResolver.PROCESS.resolve("~");
    Path file = Files.writeString(root.resolve("v.toml"), "[run]\nstakes='~/no-such-stakes'");
    assertTrue(
        CliRun.of("config", "check", file.toString()).err().contains(home + "/no-such-stakes"));
  }

  @Test
  void theAggregatorMayUseTheCertificateThatTheProxyWillGenerate() throws IOException {
    String toml =
        "[proxy];listen='127.0.0.1:1';self_signed='pki';[aggregate];listen=2;key='pki/key.pem';";
    CliRun pending = check(toml + "cert='pki/cert.pem'");
    assertEquals(0, pending.exitCode(), pending.err());
    assertTrue(pending.err().contains("start the proxy first"), pending.err());
    assertEquals(2, check(toml + "cert='other/cert.pem'").exitCode());
  }

  @Test
  void doctorChecksTheServiceUnlessOptionsNameAnotherNode() throws IOException {
    String toml = "[run];shred_version=1;rpc='localhost';identity='id'";
    CliRun service = run(toml, "doctor");
    assertEquals(1, service.exitCode(), service.err());
    assertTrue(
        service.out().contains("run.identity: " + state + "/id: no such file"), service.out());
    assertTrue(
        run(toml, "doctor", "--shred-version=2", "--allow-unverified-shreds")
            .out()
            .contains("the options are valid"));
    assertEquals(0, run("not TOML", "doctor", "--help").exitCode());
  }

  @Test
  void statusQueriesTheConfiguredSocket() throws Exception {
    Files.createDirectory(
        state, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try (var _ = StatusServer.start(state.resolve("s"), () -> "{\"pid\":4711}")) {
      assertTrue(run("[run];status_socket='s'", "status").out().contains("process 4711"));
      assertEquals("{\"pid\":4711}", run("[status];json=true;socket='s'", "status").out().strip());
      assertEquals("", run("status = not TOML", "status", "--socket=" + state + "/s").err());
    }
  }

  @Test
  void statusDoesNotParseAFileWithoutSettingsForIt() throws IOException {
    Path file = Files.writeString(root.resolve("v.toml"), "[run]\n# status_socket='s'\nledger='l'");
    assertFalse(DefaultFile.concerns(file, "status"));
  }

  @Test
  void statusQueriesNoOtherProcessIfTheSocketIsDisabled() throws IOException {
    Path file = Files.writeString(root.resolve("v.toml"), "[run]\nstatus_socket='none'");
    CliRun status = CliRun.of("status", "--check", "--config=" + file);
    assertEquals(2, status.exitCode());
    assertTrue(
        status.err().contains("no status socket, because run.status_socket is none"), status.err());
  }

  @Test
  void configCheckWarnsOfASocketDirectoryThatIsNotPrivate() throws IOException {
    Path sockets = Files.createDirectory(root.resolve("sockets"));
    String toml = "[run]\nshred_version=1\nrpc='localhost'\nstatus_socket='" + sockets + "/s'";
    String file = Files.writeString(root.resolve("v.toml"), toml).toString();
    Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("rwx------"));
    assertEquals("", CliRun.of("config", "check", file).err());
    Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertTrue(CliRun.of("config", "check", file).err().contains(sockets + " must be owned"));
    assertEquals("", check(toml).err(), "the units override the socket");
  }

  @Test
  void configCheckRefusesAGrpcSocketInASharedDirectory() throws IOException {
    Path sockets = Files.createDirectory(root.resolve("sockets"));
    String toml = "[run]\nshred_version=1\nrpc='localhost'\ngrpc='unix:" + sockets + "/g'";
    String file = Files.writeString(root.resolve("v.toml"), toml).toString();
    Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("rwx------"));
    assertEquals(0, CliRun.of("config", "check", file).exitCode());
    Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("rwxr-xr-x"));
    CliRun refused = CliRun.of("config", "check", file);
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains(sockets + " must be owned"), refused.err());
    assertTrue(refused.err().contains("install -d -m 700 -o USER DIR"), refused.err());
    Files.delete(sockets);
    String missing = CliRun.of("config", "check", file).err();
    assertTrue(missing.contains("install -d -m 700 -o USER " + sockets), missing);
    assertTrue(missing.contains("use unix:/run/vexor/grpc"), missing);
  }

  @Test
  void aGrpcSocketMayBeInTheRuntimeDirectoryOfAStoppedService() throws IOException {
    String unit = Files.readString(Path.of("../packaging/vexor.service"));
    assertEquals(Path.of("/run/vexor"), ServiceLayout.PACKAGED.runtimeDirectory());
    assertTrue(unit.contains("RuntimeDirectory=vexor\nRuntimeDirectoryMode=0700\n"));

    String toml = "[run];shred_version=1;rpc='localhost';grpc='unix:%s/g'";
    CliRun accepted = check(toml.formatted(root.resolve("run")));
    assertEquals(0, accepted.exitCode(), accepted.err());
    CliRun refused = check(toml.formatted(root.resolve("missing")));
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains("use unix:" + root.resolve("run/grpc")), refused.err());
  }

  @Test
  void aGrpcSocketMayNotBeInADirectoryWhoseModeSystemdResets() throws IOException {
    Files.createDirectory(state);
    Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwx------"));
    CliRun refused = check("[run];shred_version=1;rpc='localhost';grpc='unix:./g'");
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains("mode 0755"), refused.err());
    assertTrue(refused.err().contains("use unix:" + root.resolve("run/grpc")), refused.err());
  }

  @Test
  void aGrpcSocketMayNotBeInThePrivateDirectoryOfAnotherUser() throws IOException {
    CliRun run = check("[run];shred_version=1;rpc='localhost';grpc='unix:/root/g'");
    assumingThat(
        !Files.isWritable(Path.of("/root")),
        () -> {
          assertEquals(2, run.exitCode());
          assertTrue(run.err().contains("/root"), run.err());
        });
  }
}
