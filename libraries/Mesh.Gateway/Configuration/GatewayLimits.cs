using Mesh.Primitives;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Mesh.Gateway.Configuration;

/// <summary>The <c>mesh.gateway.limits</c> section. A limit of 0 means none; null means <c>auto</c>.</summary>
/// <param name="Rate">Requests per second of one caller.</param>
/// <param name="Burst">Requests that one caller can send at once after a pause.</param>
/// <param name="Concurrency">Concurrent requests of one caller.</param>
/// <param name="MaxConnections">Connections of all callers.</param>
/// <param name="ConnectionsPerAddress">Connections from one address.</param>
internal sealed record GatewayLimits(int? Rate, int Burst, int? Concurrency, int MaxConnections, int? ConnectionsPerAddress)
{
    private const string Section = "mesh.gateway.limits";
    private const string Auto = "auto";
    private const int AutoRate = 200;
    private const int AutoConcurrency = 1_000;
    private const int AutoConnectionsPerAddress = 100;

    /// <summary>Maximum size of all headers of a request, in bytes.</summary>
    internal required int HeadersBytes { get; init; }

    /// <summary>Maximum number of headers of a request.</summary>
    internal required int MaxHeaders { get; init; }

    /// <summary>Maximum size of a request's first line, in bytes.</summary>
    internal required int RequestLineBytes { get; init; }

    /// <summary>How long the headers of a request may take to arrive.</summary>
    internal required TimeSpan HeaderTimeout { get; init; }

    /// <summary>Minimum rate of a request body, in bytes per second; 0 for none.</summary>
    internal required int MinBodyRate { get; init; }

    /// <summary>How long a body may stay below that rate.</summary>
    internal required TimeSpan BodyGrace { get; init; }

    /// <summary>How long a connection may be idle between requests.</summary>
    internal required TimeSpan KeepAlive { get; init; }

    /// <summary>Maximum number of connected pages of the dashboard.</summary>
    internal required int Dashboards { get; init; }

    /// <summary>Maximum number of event streams of all callers; 0 allows none.</summary>
    internal required int EventStreams { get; init; }

    /// <summary>Maximum number of streams of topics' events of all callers; 0 allows none.</summary>
    internal required int TopicStreams { get; init; }

    /// <summary>Maximum number of event streams of one caller; 0 for no limit.</summary>
    internal required int StreamsPerCaller { get; init; }

    /// <summary>The rate limit in effect.</summary>
    /// <param name="isOpen">Whether callers are not authenticated. An address then usually represents many callers, so
    /// <c>auto</c> sets no limit.</param>
    internal int RateWhen(bool isOpen) => Rate ?? (isOpen ? 0 : AutoRate);

    /// <summary>The concurrency limit in effect.</summary>
    internal int ConcurrencyWhen(bool isOpen) => Concurrency ?? (isOpen ? 0 : AutoConcurrency);

    /// <summary>The limit of connections per address in effect.</summary>
    internal int ConnectionsPerAddressWhen(bool isOpen) => ConnectionsPerAddress ?? (isOpen ? 0 : AutoConnectionsPerAddress);

    /// <summary>Applies the limits that the server enforces itself.</summary>
    internal void Apply(KestrelServerLimits server)
    {
        server.MaxRequestHeadersTotalSize = HeadersBytes;
        server.Http2.MaxRequestHeaderFieldSize = HeadersBytes;
        server.MaxRequestHeaderCount = MaxHeaders;
        server.MaxRequestLineSize = RequestLineBytes;
        server.RequestHeadersTimeout = HeaderTimeout;
        server.KeepAliveTimeout = KeepAlive;
        server.MinRequestBodyDataRate = MinBodyRate == 0 ? null : new MinDataRate(MinBodyRate, BodyGrace);
    }

    internal static GatewayLimits Read(SettingsReader settings) => new(
        settings.NumberOr(Auto, $"{Section}.rate", 0, 1_000_000),
        settings.Number($"{Section}.burst", 1, 1_000_000),
        settings.NumberOr(Auto, $"{Section}.concurrency", 0, 1_000_000),
        settings.Number($"{Section}.max-connections", 0, 1_000_000),
        settings.NumberOr(Auto, $"{Section}.connections-per-address", 0, 1_000_000))
    {
        HeadersBytes = settings.Bytes($"{Section}.headers", 1 << 10, 1 << 20),
        MaxHeaders = settings.Number($"{Section}.max-headers", 1, 1_000),
        RequestLineBytes = settings.Bytes($"{Section}.request-line", 1 << 8, 1 << 16),
        HeaderTimeout = settings.Duration($"{Section}.header-timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10)),
        MinBodyRate = settings.Bytes($"{Section}.min-body-rate", 0, 1 << 20),
        BodyGrace = settings.Duration($"{Section}.body-grace", TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(10)),
        Dashboards = settings.Number($"{Section}.dashboards", 1, 1_000),
        KeepAlive = settings.Duration($"{Section}.keep-alive", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)),
        EventStreams = settings.Number($"{Section}.event-streams", 0, 10_000),
        TopicStreams = settings.Number($"{Section}.topic-streams", 0, 100_000),
        StreamsPerCaller = settings.Number($"{Section}.streams-per-caller", 0, 100_000),
    };
}
