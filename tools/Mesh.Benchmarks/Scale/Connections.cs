using System.Diagnostics;
using System.Globalization;

namespace Mesh.Benchmarks.Scale;

/// <summary>All connections of a cluster at one moment, with the traffic of each, as the kernel counts it.</summary>
internal sealed class Connections
{
    private readonly Dictionary<(string Local, string Remote), Traffic> _each = [];

    /// <summary>Reads the connections; null where <c>ss</c> of iproute2 is missing.</summary>
    /// <param name="port">The port of the nodes' control planes. Their data planes have the next one.</param>
    internal static async Task<Connections?> ReadAsync(int port)
    {
        // Lists only the end at the listening port, so that each connection is counted once.
        var start = new ProcessStartInfo(
            "ss", ["-tinHO", "state", "established", $"( sport >= :{port} and sport <= :{port + 1} )"])
        { RedirectStandardOutput = true };
        try
        {
            using var process = Process.Start(start)!;
            var connections = new Connections();
            while (await process.StandardOutput.ReadLineAsync() is { } line)
            {
                // "0 0 [::ffff:127.0.0.1]:21000 [::ffff:127.0.0.1]:55320 bbr …"
                var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
                connections._each[(words[2], words[3])] = Traffic.OfOne(line);
            }

            return connections;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Returns the traffic of the connections on a port since an earlier moment, without those that have ended.</summary>
    internal Traffic Since(Connections before, int port) => _each
        .Where(connection => PortOf(connection.Key.Local) == port)
        .Aggregate(default(Traffic), (sum, connection) =>
            sum + connection.Value.Since(before._each.GetValueOrDefault(connection.Key)));

    private static int PortOf(string end) => int.Parse(end.AsSpan(end.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
}
