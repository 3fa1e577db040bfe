namespace Mesh.Configuration;

/// <summary>The settings for retries, from the configuration section <c>mesh.requests.retry</c>.</summary>
/// <param name="Budget">The fraction of a service's requests in flight that may be retries, from 0 to 1.</param>
/// <param name="MinBudget">The number of retries that a service may always have in flight, regardless of its load.</param>
/// <param name="MaxAttempts">The maximum number of times that a failing request runs. The value 1 disables retries.</param>
/// <param name="MinBackoff">The minimum delay before a retry.</param>
/// <param name="MaxBackoff">The maximum delay before a retry.</param>
internal sealed record RetryOptions(
    double Budget, int MinBudget, int MaxAttempts, TimeSpan MinBackoff, TimeSpan MaxBackoff);
