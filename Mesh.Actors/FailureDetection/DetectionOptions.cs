using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The failure detection settings (<c>mesh.detection</c>).</summary>
/// <param name="PingInterval">The time between pings on an idle connection. The phi accrual detector expects this interval.</param>
/// <param name="BusyPingInterval">The time between pings on a connection with requests in flight.</param>
/// <param name="MinPingTimeout">The minimum time that a ping can stay unanswered before the peer becomes suspect.</param>
/// <param name="RoundTripFactor">The ping timeout is at least this multiple of the smoothed round-trip time.</param>
/// <param name="PhiThreshold">The suspicion level (phi) at which a peer becomes suspect.</param>
/// <param name="MinDeviation">The minimum standard deviation that is used to compute phi.</param>
/// <param name="MaxSamples">The number of intervals that are kept to compute phi.</param>
/// <param name="GoodAnswers">The number of consecutive timely ping responses that make a suspect peer healthy again.</param>
/// <param name="Tick">The time between two checks of each peer.</param>
/// <param name="MaxDoubt">
/// The maximum factor by which a node extends its timeouts while it is starved of processor time. A value of 1 disables the extension.
/// </param>
internal sealed record DetectionOptions(
    TimeSpan PingInterval,
    TimeSpan BusyPingInterval,
    TimeSpan MinPingTimeout,
    double RoundTripFactor,
    double PhiThreshold,
    TimeSpan MinDeviation,
    int MaxSamples,
    int GoodAnswers,
    TimeSpan Tick,
    int MaxDoubt)
{
    public static DetectionOptions Read(SettingsReader settings)
    {
        const string Ping = "mesh.detection.ping-interval", BusyPing = "mesh.detection.busy-ping-interval";
        const string Timeout = "mesh.detection.min-ping-timeout", Tick = "mesh.detection.tick";
        var options = new DetectionOptions(
            settings.Duration(Ping, 10 * Millisecond, Minute),
            settings.Duration(BusyPing, Millisecond, Minute),
            settings.Duration(Timeout, Millisecond, Minute),
            settings.Fraction("mesh.detection.round-trip-factor", 1, 1_000),
            settings.Fraction("mesh.detection.phi-threshold", 0.1, 100),
            settings.Duration("mesh.detection.min-deviation", Millisecond, Minute),
            settings.Number("mesh.detection.max-samples", 10, 10_000),
            settings.Number("mesh.detection.good-answers", 1, 100),
            settings.Duration(Tick, Millisecond, Minute),
            settings.Number("mesh.detection.max-doubt", 1, 8));
        settings.CheckAtMost((BusyPing, options.BusyPingInterval), (Ping, options.PingInterval));
        settings.CheckAtMost((Tick, options.Tick), (Timeout, options.MinPingTimeout));
        return options;
    }
}
