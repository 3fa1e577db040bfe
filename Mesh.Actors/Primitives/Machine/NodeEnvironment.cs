using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Mesh.Configuration;

/// <summary>The facts about this machine that its configuration depends on.</summary>
/// <param name="HostName">The machine's own host name.</param>
/// <param name="IsLocal">Whether an address is one of this machine's.</param>
internal sealed record NodeEnvironment(string HostName, Func<IPAddress, bool> IsLocal)
{
    internal const string ContainerVariable = "DOTNET_RUNNING_IN_CONTAINER";

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Whether the machine has an IPv6 address other than a loopback or link-local address.</summary>
    internal bool HasRoutableIPv6 { get; init; }

    /// <summary>Resolves a host name; returns no addresses if the lookup fails.</summary>
    internal Func<string, IPAddress[]> Resolve { get; init; } = static _ => [];

    /// <summary>Whether other machines can only be reached by IPv6.</summary>
    internal bool HasOnlyIPv6 { get; init; }

    /// <summary>Returns the addresses of the network interfaces that are not down.</summary>
    internal Func<IEnumerable<InterfaceAddress>> GetInterfaceAddresses { get; init; } = static () => [];

    /// <summary>The random number in the default name of a replica. It stays the same when this process reads its configuration again.</summary>
    internal int NameSuffix { get; init; } = NameSuffixOfThisProcess;

    /// <inheritdoc cref="NameSuffix"/>
    internal static int NameSuffixOfThisProcess { get; } = CreateNameSuffix();

    /// <summary>The program that is configured.</summary>
    internal RunningProgram Program { get; init; } = RunningProgram.Current;

    /// <summary>Whether the host's environment is Development.</summary>
    internal bool IsDevelopment { get; init; }

    /// <summary>Whether the machine runs Windows.</summary>
    internal bool IsWindows { get; init; }

    /// <summary>Whether a file or a folder exists.</summary>
    internal Func<string, bool> Exists { get; init; } = Path.Exists;

    /// <summary>Whether a path is in the file system that a container gets from its image, and not in a volume.</summary>
    internal Func<string, bool> IsInContainerLayer { get; init; } = static _ => false;

    /// <summary>This machine.</summary>
    internal static NodeEnvironment OfThisMachine => new(Environment.MachineName, IsOfThisMachine)
    {
        IsWindows = OperatingSystem.IsWindows(),
        HasOnlyIPv6 = Socket.OSSupportsIPv6
            && !Addresses().Any(own => own.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(own)),
        HasRoutableIPv6 = Socket.OSSupportsIPv6 && Addresses().Any(IsRoutableIPv6),
        Resolve = ResolveWithDns,
        IsInContainerLayer = static path => OperatingSystem.IsLinux() && IsInOverlay(path),
        GetInterfaceAddresses = ListInterfaceAddresses,
    };

    /// <summary>Returns a new <see cref="NameSuffix"/>, for a node that may share its process with other nodes.</summary>
    internal static int CreateNameSuffix() => RandomNumberGenerator.GetInt32(1_000_000);

    /// <summary>Whether an address is an IPv6 address that other machines can connect to.</summary>
    internal static bool IsRoutableIPv6(IPAddress address) =>
        address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false, IsIPv4MappedToIPv6: false }
        && !IPAddress.IsLoopback(address);

    /// <summary>Whether this is a container, whose files end with it. .NET's images set the variable.</summary>
    internal static bool IsContainer(Func<string, string?> environment) =>
        environment(ContainerVariable) is { } value && (value == "1" || (bool.TryParse(value, out var isOne) && isOne));

    private static bool IsInOverlay(string path) => Path.Exists(path)
        ? new DriveInfo(path).DriveFormat.Contains("overlay", StringComparison.Ordinal)
        : Path.GetDirectoryName(path) is { Length: > 0 } parent && IsInOverlay(parent);

    private static IPAddress[] ResolveWithDns(string hostname)
    {
        try
        {
            // The timeout is applied from outside, because a lookup cannot be cancelled on every platform.
            return Dns.GetHostAddressesAsync(hostname).WaitAsync(ResolveTimeout).GetAwaiter().GetResult();
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }

    private static IEnumerable<InterfaceAddress> ListInterfaceAddresses() =>
        from network in NetworkInterface.GetAllNetworkInterfaces()
        where network.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown // virtual interfaces often report no status
        let properties = network.GetIPProperties()
        from own in properties.UnicastAddresses
        select new InterfaceAddress(own.Address, properties.GatewayAddresses.Any(gateway => !gateway.Address.Equals(IPAddress.Any)));

    private static bool IsOfThisMachine(IPAddress address) =>
        IPAddress.IsLoopback(address)
        || Addresses().Contains(address);

    private static IEnumerable<IPAddress> Addresses() => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(network => network.GetIPProperties().UnicastAddresses)
        .Select(own => own.Address);
}

/// <summary>An address of this machine.</summary>
/// <param name="Address">The address.</param>
/// <param name="HasGateway">Whether its network interface has a route to other networks.</param>
internal sealed record InterfaceAddress(IPAddress Address, bool HasGateway);
