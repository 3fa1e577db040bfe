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
    int MaxDoubt);
