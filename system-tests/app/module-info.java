/// An application outside the reactor, which system-tests/application packages and runs.
module app {
  requires com.fasterxml.jackson.databind;
  requires org.vexor.runtime;
  requires org.vexor.solana;
  requires org.vexor.tpu;
  requires org.vexor.turbine;
}
