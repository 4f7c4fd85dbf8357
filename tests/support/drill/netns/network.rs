//! The pod network: one bridge, and one network namespace for each pod.
//!
//! As in Kubernetes, a new pod gets an address that was not used lately, which many drills depend on. [`super::sandbox`] keeps all
//! of this away from the machine's own network.

use std::io::Write as _;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU16, AtomicU32, Ordering};

use crate::drill::cluster::{Failure, Outcome};

/// Counts the clusters of this process, because several drills run at a time.
static CLUSTERS: AtomicU16 = AtomicU16::new(0);

/// The first host number of a pod. Lower ones are for the gateway and DNS.
const FIRST_HOST: u32 = 10;
/// The number of addresses, which are used in turn, as by Kubernetes' host-local allocator.
const ADDRESSES: u32 = 240;

/// The kind of addresses that pods have. They have no others, except on their loopback device.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum IpFamily {
    /// IPv4 only.
    #[default]
    V4,
    /// IPv6 only.
    V6,
}

#[derive(Debug)]
pub(super) struct Network {
    id: u16,
    family: IpFamily,
    attached: AtomicU32,
}

impl Network {
    /// Makes a bridge for the pods, and a second one for pods that are cut off.
    pub(super) fn create(family: IpFamily) -> Outcome<Self> {
        let network = Self { id: CLUSTERS.fetch_add(1, Ordering::Relaxed), family, attached: AtomicU32::new(0) };
        let (bridge, isolated) = (network.bridge(), network.isolated());
        // Without its own MAC address a bridge takes the lowest one of its ports. That changes with each pod, and pods would use
        // the old one for half a minute.
        let mac = format!("02:91:00:00:{:02x}:{:02x}", network.id >> 8, network.id & 255);
        ip(&format!(
            "link add {bridge} address {mac} type bridge\n{}\n{}\nlink set {bridge} up\n\
             link add {isolated} address {mac} type bridge\n{}\nlink set {isolated} up",
            add_address(network.gateway(), 8, &bridge),
            add_address(network.dns(), 0, &bridge),
            add_address(network.gateway(), 0, &isolated),
        ))?;
        // The second bridge only answers for the gateway's address, from which the kubelet sends probes, not for that of DNS.
        // IPv6 does that by itself.
        std::fs::write(format!("/proc/sys/net/ipv4/conf/{isolated}/arp_ignore"), "1")?;
        Ok(network)
    }

    fn bridge(&self) -> String {
        format!("pods{}", self.id)
    }

    fn isolated(&self) -> String {
        format!("isolated{}", self.id)
    }

    fn host(&self, host: u32) -> IpAddr {
        let number = (91 << 16) + (u32::from(self.id) << 8) + host;
        match self.family {
            IpFamily::V4 => Ipv4Addr::from((10 << 24) | number).into(),
            IpFamily::V6 => Ipv6Addr::from((0xfd00 << 112) | u128::from(number)).into(),
        }
    }

    /// The address of this program, from which probes come.
    pub(super) fn gateway(&self) -> IpAddr {
        self.host(1)
    }

    /// The address of [`super::dns`].
    pub(super) fn dns(&self) -> IpAddr {
        self.host(2)
    }

    /// Makes a network namespace with a new address.
    pub(super) fn attach(&self) -> Outcome<Link> {
        let serial = self.attached.fetch_add(1, Ordering::Relaxed);
        let link = Link {
            namespace: format!("c{}p{serial}", self.id),
            device: format!("v{}p{serial}", self.id),
            address: self.host(FIRST_HOST + serial % ADDRESSES),
            bridge: self.bridge(),
            isolated: self.isolated(),
        };
        let Link { namespace, device, address, bridge, .. } = &link;
        ip(&format!(
            "netns add {namespace}\nlink add {device} type veth peer name eth0 netns {namespace}\n\
             link set {device} master {bridge} up"
        ))?;
        ip_in(
            namespace,
            &format!(
                "link set lo up\n{}\nlink set eth0 up\nroute add default via {}",
                add_address(*address, 8, "eth0"),
                self.gateway()
            ),
        )?;
        Ok(link)
    }
}

/// A pod's network namespace. It is removed when this is dropped.
#[derive(Debug)]
pub(super) struct Link {
    pub(super) namespace: String,
    pub(super) address: IpAddr,
    device: String,
    bridge: String,
    isolated: String,
}

impl Link {
    /// Moves the pod to the second bridge, or back. Its packets are lost there, not refused, as when a switch fails.
    pub(super) fn cut_off(&self, cut: bool) -> Outcome {
        let Self { device, address, bridge, isolated, .. } = self;
        if cut {
            // `isolated`: pods that are cut off don't reach each other either.
            ip(&format!(
                "link set {device} master {isolated}\nlink set {device} type bridge_slave isolated on\n\
                 route replace {address} dev {isolated}"
            ))
        } else {
            ip(&format!("route del {address} dev {isolated}\nlink set {device} master {bridge}"))
        }
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        // If this fails, the namespace still ends with this program's.
        let _ = ip(&format!("netns del {}", self.namespace));
        let _ = ip(&format!("route del {} dev {}", self.address, self.isolated));
    }
}

/// Returns the command that adds an address to a device, in a subnet with so many bits for hosts.
fn add_address(address: IpAddr, host_bits: u8, device: &str) -> String {
    match address {
        IpAddr::V4(_) => format!("addr add {address}/{} dev {device}", 32 - host_bits),
        // Without `nodad`, the address can't be used for a second.
        IpAddr::V6(_) => format!("addr add {address}/{} dev {device} nodad", 128 - host_bits),
    }
}

fn ip(script: &str) -> Outcome {
    run(&[], script)
}

fn ip_in(namespace: &str, script: &str) -> Outcome {
    run(&["-n", namespace], script)
}

fn run(options: &[&str], script: &str) -> Outcome {
    let mut child = Command::new("ip")
        .args(options)
        .args(["-batch", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()?;
    if let Some(stdin) = child.stdin.as_mut() {
        stdin.write_all(script.as_bytes())?;
        stdin.write_all(b"\n")?;
    }
    let output = child.wait_with_output()?;
    if output.status.success() {
        return Ok(());
    }
    Err(Failure::new(String::from_utf8_lossy(&output.stderr).trim()).context(format!("ip -batch {script:?}")))
}
