using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>The settings for retries, from the configuration section <c>mesh.requests.retry</c>.</summary>
/// <param name="Budget">The fraction of a service's requests in flight that may be retries, from 0 to 1.</param>
/// <param name="MinBudget">The number of retries that a service may always have in flight, regardless of its load.</param>
/// <param name="MaxAttempts">The maximum number of times that a failing request runs. The value 1 disables retries.</param>
/// <param name="MinBackoff">The minimum delay before a retry.</param>
/// <param name="MaxBackoff">The maximum delay before a retry.</param>
internal sealed record RetryOptions(
    double Budget, int MinBudget, int MaxAttempts, TimeSpan MinBackoff, TimeSpan MaxBackoff)
{
    /// <summary>The percentage by which the delay before a retry of background work can be shortened; null for auto.</summary>
    public int? BackgroundJitterPercent { get; init; }

    public static RetryOptions Read(SettingsReader settings)
    {
        const string Min = "mesh.requests.retry.min-backoff", Max = "mesh.requests.retry.max-backoff";
        var options = new RetryOptions(
            settings.Fraction("mesh.requests.retry.budget", 0, 1),
            settings.Number("mesh.requests.retry.min-budget", 0, 65_536),
            settings.Number("mesh.requests.retry.max-attempts", 1, 10),
            settings.Duration(Min, Millisecond, Minute),
            settings.Duration(Max, Millisecond, Minute))
        {
            BackgroundJitterPercent = settings.NumberOr("auto", "mesh.requests.retry.background-jitter", 0, RetryJitter.MaxPercent),
        };
        settings.CheckAtMost((Min, options.MinBackoff), (Max, options.MaxBackoff));
        return options;
    }
}
