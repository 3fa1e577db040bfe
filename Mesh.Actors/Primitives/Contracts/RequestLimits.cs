using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The limits for requests, from the configuration section <c>mesh.requests</c>.</summary>
/// <param name="DefaultDeadline">The deadline of a request that does not set its own.</param>
/// <param name="MaxDeadline">The maximum deadline that a request may set.</param>
/// <param name="MaxPayloadBytes">The maximum size of the payload of a request or a reply.</param>
/// <param name="MaxInFlight">The maximum number of requests that callers on this node may have in flight.</param>
/// <param name="Retry">The settings for retries of failed requests.</param>
internal sealed record RequestLimits(
    TimeSpan DefaultDeadline, TimeSpan MaxDeadline, int MaxPayloadBytes, int MaxInFlight, RetryOptions Retry)
{
    public const string MaxPayloadKey = "mesh.requests.max-payload";

    public static RequestLimits Read(SettingsReader settings)
    {
        const string Default = "mesh.requests.default-deadline", Max = "mesh.requests.max-deadline";
        var limits = new RequestLimits(
            settings.Duration(Default, Millisecond, Hour),
            settings.Duration(Max, 10 * Millisecond, Hour),
            ReadMaxPayload(settings),
            settings.Number("mesh.requests.max-in-flight", 1, 1_048_576),
            RetryOptions.Read(settings));
        settings.CheckAtMost((Default, limits.DefaultDeadline), (Max, limits.MaxDeadline));
        return limits;
    }

    public static int ReadMaxPayload(SettingsReader settings) => settings.Bytes(MaxPayloadKey, KiB, 64 * MiB);
}
