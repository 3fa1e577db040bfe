using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The settings of the connections that carry requests between nodes (<c>mesh.links</c>).</summary>
/// <param name="MaxOutboxBytes">The maximum number of bytes in the send buffer of one connection.</param>
/// <param name="HelloTimeout">How long each side of a new connection waits for the other side's handshake.</param>
/// <param name="ReconnectMin">The initial delay before a reconnect.</param>
/// <param name="ReconnectMax">The maximum delay before a reconnect.</param>
/// <param name="MaxConnections">The maximum number of data plane connections that this node accepts.</param>
internal sealed record LinkOptions(
    int MaxOutboxBytes,
    TimeSpan HelloTimeout,
    TimeSpan ReconnectMin,
    TimeSpan ReconnectMax,
    int MaxConnections)
{
    /// <summary>The maximum cluster size at which every node keeps a connection to every other node.</summary>
    public required int FullMesh { get; init; }

    /// <summary>In a cluster larger than <see cref="FullMesh"/>, how long an on-demand connection stays open while it is idle.</summary>
    public required TimeSpan IdleAfter { get; init; }

    /// <summary>
    /// Whether threads poll busy connections before they block. With null, the node decides based on the available processors.
    /// </summary>
    public bool? BusyPoll { get; init; }

    public static LinkOptions Read(SettingsReader settings, RequestLimits requests)
    {
        const string Outbox = "mesh.links.max-outbox", Min = "mesh.links.reconnect-min", Max = "mesh.links.reconnect-max";
        var options = new LinkOptions(
            settings.Bytes(Outbox, KiB, GiB),
            settings.Duration("mesh.links.hello-timeout", 10 * Millisecond, Minute),
            settings.Duration(Min, Millisecond, Minute),
            settings.Duration(Max, Millisecond, Minute),
            settings.Number("mesh.links.max-connections", 1, 65_535))
        {
            FullMesh = settings.Number("mesh.links.full-mesh", 1, 4_096),
            IdleAfter = settings.Duration("mesh.links.idle-after", Second, Hour),
            BusyPoll = settings.FlagOr("auto", "mesh.links.busy-poll"),
        };
        settings.CheckAtMost((Min, options.ReconnectMin), (Max, options.ReconnectMax));
        if (options.MaxOutboxBytes < requests.MaxPayloadBytes && settings.AreValid(Outbox, RequestLimits.MaxPayloadKey))
        {
            var least = Quantity.Show(requests.MaxPayloadBytes);
            settings.Fault(Outbox, Quantity.Show(options.MaxOutboxBytes), $"at least {RequestLimits.MaxPayloadKey} ({least})");
        }

        return options;
    }
}
