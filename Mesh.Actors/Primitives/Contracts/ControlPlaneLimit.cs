using System.Globalization;

namespace Mesh.Contracts;

/// <summary>Refuses payloads that are too large for the control plane, which <c>ClusterClient</c> uses.</summary>
internal static class ControlPlaneLimit
{
    /// <summary>Where the limit comes from: the size of a frame, which has more than the payload.</summary>
    public const string Setting = "akka.remote.dot-netty.tcp.maximum-frame-size";

    /// <summary>The result of a request whose payload did not fit. It was sent to no node.</summary>
    public static RequestResult Refuse(int payloadBytes, int limit) => new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.TooLarge,
        Detail = Describe("payload", payloadBytes, limit),
    };

    /// <summary>Says what is too large, what the limit is, and what to do.</summary>
    /// <param name="what">The payload or the reply.</param>
    /// <param name="bytes">Its size.</param>
    /// <param name="limit">The largest that fits.</param>
    public static string Describe(string what, int bytes, int limit) => string.Create(
        CultureInfo.InvariantCulture,
        $"the {what} is too large for ClusterClient: it has {bytes} bytes, and the maximum between actor systems is {limit}. Use HTTP, or "
        + $"raise {Setting} on both sides.");
}
