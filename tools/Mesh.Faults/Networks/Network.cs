using System.Diagnostics;
using System.Globalization;
using System.Net;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Networks;

/// <summary>Breaks and repairs the bridge between the nodes. The process that sends the load is never cut off.</summary>
/// <param name="prefix">The prefix of the namespaces' names: see <see cref="NamespaceNetwork"/>.</param>
internal sealed class Network(string prefix)
{
    private const string Table = "mesh";

    private readonly string _bridge = $"{prefix}s";
    private string[] _slowed = [];
    private Process? _switch;

    /// <summary>Drops all packets between two groups of nodes, in both directions.</summary>
    internal async Task CutAsync(IReadOnlyCollection<int> side, IReadOnlyCollection<int> other)
    {
        await DropAsync(side, other).ConfigureAwait(false);
        await DropAsync(other, side).ConfigureAwait(false);
    }

    /// <summary>Drops all packets from one group of nodes to another, but not in the other direction.</summary>
    internal async Task DropAsync(IReadOnlyCollection<int> from, IReadOnlyCollection<int> to)
    {
        await PrepareAsync().ConfigureAwait(false);
        await NftAsync($"add rule bridge {Table} f iifname {Ports(from)} oifname {Ports(to)} drop").ConfigureAwait(false);
    }

    /// <summary>Drops what a node and the others send each other over the control plane, so that it hears no gossip. Requests pass.</summary>
    internal async Task CutControlAsync(int node)
    {
        await PrepareAsync().ConfigureAwait(false);
        foreach (var port in (string[])["sport", "dport"])
        {
            await NftAsync($"add rule bridge {Table} f iifname p{node} tcp {port} {NamespaceNetwork.ControlPort} drop").ConfigureAwait(false);
            await NftAsync($"add rule bridge {Table} f oifname p{node} tcp {port} {NamespaceNetwork.ControlPort} drop").ConfigureAwait(false);
        }
    }

    /// <summary>Drops the packets that other nodes send to a port of a node. That node's own connections still work.</summary>
    internal async Task BlockPortAsync(int node, int port)
    {
        await PrepareAsync().ConfigureAwait(false);
        await NftAsync($"add rule bridge {Table} f oifname p{node} tcp dport {port} drop").ConfigureAwait(false);
    }

    /// <summary>Drops a percentage of the packets between nodes.</summary>
    internal async Task LoseAsync(int percent, IReadOnlyCollection<int> nodes)
    {
        await PrepareAsync().ConfigureAwait(false);
        await NftAsync(
            $"add rule bridge {Table} f iifname {Ports(nodes)} oifname {Ports(nodes)} ip protocol tcp "
            + $"numgen random mod 100 < {percent} drop").ConfigureAwait(false);
    }

    /// <summary>Limits what reaches a node to a number of kilobits per second.</summary>
    internal Task ThinAsync(int node, int kilobits) => RunAsync(
        "tc", "qdisc", "replace", "dev", $"p{node}", "root", "tbf", "rate", $"{kilobits}kbit", "burst", "32kb", "latency", "400ms");

    /// <summary>Undoes <see cref="ThinAsync"/>.</summary>
    internal Task WidenAsync(int node) => RunAsync("tc", "qdisc", "del", "dev", $"p{node}", "root");

    /// <summary>
    /// Replaces the bridge by a slow switch, at first without delay. Frames are lost for some seconds meanwhile, so no node may
    /// run yet.
    /// </summary>
    internal async Task PutSlowSwitchAsync(IReadOnlyCollection<int> nodes)
    {
        _slowed = [.. nodes.Select(node => node.ToString(CultureInfo.InvariantCulture)), "d"];
        foreach (var end in _slowed)
        {
            await OffloadAsync(end, "off").ConfigureAwait(false);
            await RunAsync("ip", "link", "set", $"p{end}", "nomaster").ConfigureAwait(false);
        }

        _switch = Process.Start(new ProcessStartInfo(
            "ip",
            ["netns", "exec", _bridge, SelfProcess.Program, .. SelfProcess.Arguments(["switch", .. _slowed.Select(end => $"p{end}")])])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        var output = await _switch.StandardOutput.ReadLineAsync().ConfigureAwait(false);
        if (output != "ready")
        {
            throw new InvalidOperationException("The slow switch did not start.");
        }
    }

    /// <summary>Sets the delay and jitter of frames between nodes, in milliseconds.</summary>
    internal Task SlowAsync(int delay, int jitter) =>
        _switch!.StandardInput.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{delay} {jitter}"));

    /// <summary>Adds an address to the driver, for clients that are to vanish.</summary>
    internal Task AddAddressAsync(IPAddress address) => RunInAsync($"{prefix}d", "ip", "addr", "add", $"{address}/24", "dev", "eth0");

    /// <summary>Drops all packets from and to an address for the rest of the scenario, as if its machine had vanished.</summary>
    internal async Task VanishAsync(IPAddress address)
    {
        await PrepareAsync().ConfigureAwait(false);
        await NftAsync($"add rule bridge {Table} f ip saddr {address} drop").ConfigureAwait(false);
        await NftAsync($"add rule bridge {Table} f ip daddr {address} drop").ConfigureAwait(false);
    }

    /// <summary>Undoes <see cref="AddAddressAsync"/>.</summary>
    internal Task RemoveAddressAsync(IPAddress address) =>
        RunInAsync($"{prefix}d", "ip", "addr", "del", $"{address}/24", "dev", "eth0");

    /// <summary>Lets all packets pass again.</summary>
    internal async Task HealAsync()
    {
        await TakeSlowSwitchAsync().ConfigureAwait(false);
        await PrepareAsync().ConfigureAwait(false);
        await NftAsync($"flush chain bridge {Table} f").ConfigureAwait(false);
    }

    private async Task TakeSlowSwitchAsync()
    {
        if (_switch is null)
        {
            return;
        }

        _switch.StandardInput.Close();
        await _switch.WaitForExitAsync().ConfigureAwait(false);
        _switch.Dispose();
        _switch = null;
        foreach (var end in _slowed)
        {
            await RunAsync("ip", "link", "set", $"p{end}", "master", "br0").ConfigureAwait(false);
            await OffloadAsync(end, "on").ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Switches offloading on or off. Without it frames have the sizes and checksums of a wire, which the slow switch needs.
    /// </summary>
    private Task OffloadAsync(string end, string how) => RunInAsync(
        $"{prefix}{end}", "ethtool", "-K", "eth0", "tx", how, "tso", how, "gso", how, "gro", how);

    private static string Ports(IEnumerable<int> nodes) =>
        $"{{ {string.Join(", ", nodes.Select(node => $"p{node}"))} }}";

    private async Task PrepareAsync()
    {
        await NftAsync($"add table bridge {Table}").ConfigureAwait(false);
        await NftAsync($"add chain bridge {Table} f {{ type filter hook forward priority 0; policy accept; }}")
            .ConfigureAwait(false);
    }

    private Task NftAsync(string command) => RunAsync("nft", command);

    private Task RunAsync(params string[] command) => RunInAsync(_bridge, command);

    private static async Task RunInAsync(string space, params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo("ip", ["netns", "exec", space, .. command])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = await process.StandardError.ReadToEndAsync().ConfigureAwait(false);
        await process.WaitForExitAsync().ConfigureAwait(false);
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{string.Join(' ', command)}: {output.Trim()}");
        }
    }
}
