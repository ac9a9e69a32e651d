package org.vexor.packet.xdp.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetdevFeatures;

final class ModePolicyTest {
  // The first argument is a mask of the kernel's NETDEV_XDP_ACT_* feature bits.
  private static final NetdevFeatures ALL_FEATURES = new NetdevFeatures(0x7f, 0, 0);
  private static final NetdevFeatures NO_REDIRECT = new NetdevFeatures(1, 0, 0);

  @Test
  void nativeModeNeedsEvidenceAndZeroCopyIsNeverAutomatic() {
    List<ModePlan> nativeThenGeneric = List.of(ModePlan.NATIVE_COPY, ModePlan.GENERIC_COPY);
    List<ModePlan> genericOnly = List.of(ModePlan.GENERIC_COPY);
    for (String driver : List.of("mlx5_core", "i40e", "igb", "virtio_net")) {
      assertEquals(
          nativeThenGeneric,
          ModePolicy.automaticPlans(driver, "6.18.1", Optional.of(ALL_FEATURES)));
    }
    for (String driver : List.of("ixgbe", "ice", "")) {
      assertEquals(
          genericOnly, ModePolicy.automaticPlans(driver, "6.18.1", Optional.of(ALL_FEATURES)));
    }
    assertEquals(
        genericOnly, ModePolicy.automaticPlans("mlx5_core", "6.4.9", Optional.of(ALL_FEATURES)));
    assertEquals(genericOnly, ModePolicy.automaticPlans("i40e", "5.15.0", Optional.empty()));
    assertEquals(nativeThenGeneric, ModePolicy.automaticPlans("veth", "5.15.0", Optional.empty()));
    assertEquals(
        List.of(ModePlan.GENERIC_COPY),
        ModePolicy.automaticPlans("e1000", "6.18.1", Optional.of(NO_REDIRECT)));
  }

  @Test
  void triesOnlyRequestedMode() {
    assertEquals(
        List.of(ModePlan.NATIVE_ZERO_COPY),
        ModePolicy.plans(DeviceMode.ZERO_COPY, "veth", 1, true));
    assertEquals(
        List.of(ModePlan.NATIVE_COPY), ModePolicy.plans(DeviceMode.NATIVE, "veth", 1, true));
    assertEquals(
        List.of(ModePlan.GENERIC_COPY), ModePolicy.plans(DeviceMode.GENERIC, "veth", 1, true));
  }

  @Test
  void comparesKernelVersions() {
    assertTrue(ModePolicy.isAtLeast("6.1", 6, 1));
    assertTrue(ModePolicy.isAtLeast("10.0.3", 6, 1));
    assertFalse(ModePolicy.isAtLeast("5.19.0", 6, 1));
    assertFalse(ModePolicy.isAtLeast("", 6, 1));
    assertFalse(ModePolicy.isAtLeast("unknown", 6, 1));
  }

  @Test
  void fallsBackOnlyOnModeSpecificErrors() {
    var fallback = new ModeFallback(List.of(ModePlan.NATIVE_COPY, ModePlan.GENERIC_COPY));
    assertFalse(fallback.fallBack(bindError(Errno.EPERM)));
    assertFalse(fallback.fallBack(bindError(Errno.EBUSY)));
    assertEquals(ModePlan.NATIVE_COPY, fallback.current());
    assertTrue(fallback.fallBack(bindError(Errno.EOPNOTSUPP)));
    assertEquals(ModePlan.GENERIC_COPY, fallback.current());
    assertEquals(Errno.EOPNOTSUPP, fallback.preferredModeFailure().orElseThrow().errno());
    assertFalse(fallback.fallBack(bindError(Errno.ERANGE)), "no fallback mode remains");
    // After the last mode, the selection wraps around to the first.
    assertEquals(ModePlan.NATIVE_COPY, fallback.current());
  }

  @Test
  void fallsBackToGenericOnAnyDriverError() {
    // Drivers reject native mode with different errors: for example ixgbe, ice and bnxt without
    // spare queues, veth if its peer has more queues, and ena with all channels in use.
    for (int errno : new int[] {Errno.ENOMEM, Errno.ENOSPC, Errno.EINVAL, Errno.EIO}) {
      var fallback = new ModeFallback(List.of(ModePlan.NATIVE_COPY, ModePlan.GENERIC_COPY));
      assertTrue(fallback.fallBack(bindError(errno)), Errno.name(errno));
      assertEquals(ModePlan.GENERIC_COPY, fallback.current());
    }
    var fallback = new ModeFallback(List.of(ModePlan.NATIVE_COPY, ModePlan.GENERIC_COPY));
    var memoryError = new KernelException("setsockopt", Errno.ENOMEM, "packet memory", "");
    assertFalse(fallback.fallBack(memoryError), "a setsockopt error must not cause a fallback");
  }

  @Test
  void upperDevicesUseGenericMode() {
    // Only the first argument (the index) and the last two (master index and kind) matter here.
    var bond = new Link(5, "bond0", 2, 1500, 0x43, 6, 16, 0, 0, 0, "bond");
    var bondMember = new Link(6, "eth0", 2, 1500, 0x43, 6, 16, 0, 0, 5, "");
    var netvsc = new Link(7, "eth1", 2, 1500, 0x43, 6, 16, 0, 0, 0, "");
    List<Link> allLinks = List.of(bond, bondMember, netvsc);
    assertTrue(ModePolicy.isUpperDevice(bond, "bonding", allLinks));
    assertTrue(ModePolicy.isUpperDevice(netvsc, "hv_netvsc", allLinks));
    assertFalse(ModePolicy.isUpperDevice(bondMember, "ixgbe", allLinks));
    assertEquals(
        List.of(ModePlan.GENERIC_COPY), ModePolicy.plans(DeviceMode.AUTO, "bonding", 5, true));
  }

  private static KernelException bindError(int errno) {
    return new KernelException("bind", errno, "a test", "");
  }
}
