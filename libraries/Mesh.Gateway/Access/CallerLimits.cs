using System.Globalization;
using System.Net;
using System.Security.Claims;
using System.Threading.RateLimiting;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Http;
using Microsoft.AspNetCore.RateLimiting;

namespace Mesh.Gateway.Access;

/// <summary>Limits the requests per second, the concurrent requests and the event streams of one caller.</summary>
internal static class CallerLimits
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    internal static void Configure(RateLimiterOptions options, GatewayAccess access, GatewayLimits limits)
    {
        options.GlobalLimiter = PartitionedRateLimiter.CreateChained(
            PartitionedRateLimiter.Create<HttpContext, Share>(context => Rate(ShareOf(context, access.Limits.Rate), limits.Burst)),
            PartitionedRateLimiter.Create<HttpContext, Share>(context => Concurrency(
                IsStream(context) ? default : ShareOf(context, access.Limits.Concurrency))),
            PartitionedRateLimiter.Create<HttpContext, Share>(context => Concurrency(
                IsStream(context) ? ShareOf(context, limits.StreamsPerCaller) : default)));
        options.OnRejected = (rejected, _) => new(RefuseAsync(rejected));
    }

    private static RateLimitPartition<Share> Rate(Share share, int burst) => share.Limit == 0
        ? RateLimitPartition.GetNoLimiter(share)
        : RateLimitPartition.GetTokenBucketLimiter(share, one => new TokenBucketRateLimiterOptions
        {
            TokensPerPeriod = one.Limit,
            ReplenishmentPeriod = Period,
            TokenLimit = burst,
            QueueLimit = 0,
        });

    private static RateLimitPartition<Share> Concurrency(Share share) => share.Limit == 0
        ? RateLimitPartition.GetNoLimiter(share)
        : RateLimitPartition.GetConcurrencyLimiter(
            share, one => new ConcurrencyLimiterOptions { PermitLimit = one.Limit, QueueLimit = 0 });

    /// <summary>A stream of events lasts as long as its client reads it, so the number of streams has its own limit.</summary>
    private static bool IsStream(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<NoConcurrencyLimit>() is not null;

    private static Share ShareOf(HttpContext context, int limit)
    {
        if (limit == 0)
        {
            return default;
        }

        if (CallerIdentity.Of(context) is { } identity)
        {
            return new(identity.AuthenticationType, identity.Caller.Name, null, limit);
        }

        return FindUserId(context) is { } user
            ? new($"user of {user.Issuer}", user.Value, null, limit)
            : new(null, null, context.Connection.RemoteIpAddress, limit);
    }

    private static Claim? FindUserId(HttpContext context) => context.Features.Get<HostUser>()?.FindId();

    private static string DescribeCaller(HttpContext context)
    {
        if (CallerIdentity.Of(context) is { } identity)
        {
            return $"The caller {identity.Caller.Name}";
        }

        return FindUserId(context) is null ? $"The address {context.Connection.RemoteIpAddress}" : "The user";
    }

    private static Task RefuseAsync(OnRejectedContext rejected)
    {
        var context = rejected.HttpContext;
        var isRate = rejected.Lease.TryGetMetadata(MetadataName.RetryAfter, out var wait);
        var seconds = Math.Max(1, (long)Math.Ceiling(wait.TotalSeconds));
        context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        var cause = (isRate, IsStream(context)) switch
        {
            (true, _) => "exceeded the limit on requests per second (mesh.gateway.limits.rate)",
            (false, true) => "reached the limit on open event streams (mesh.gateway.limits.streams-per-caller)",
            _ => "reached the limit on concurrent requests (mesh.gateway.limits.concurrency)",
        };
        return ProblemResponse.WriteAsync(
            context, new GatewayFault(StatusCodes.Status429TooManyRequests, "rate-limited", $"{DescribeCaller(context)} {cause}. Retry later."));
    }

    /// <summary>What a limit applies to: an authenticated caller or user, by scheme and name; otherwise an address.</summary>
    private readonly record struct Share(string? Scheme, string? Name, IPAddress? Address, int Limit);
}
