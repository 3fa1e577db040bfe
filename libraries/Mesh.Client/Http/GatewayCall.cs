using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Client;

/// <summary>One call of a client, through as many gateways as it takes.</summary>
/// <remarks>
/// All attempts have the same request ID. After an attempt that may have run, the client cannot know whether the service would recognize
/// that ID, so it sends <c>Mesh-Idempotent: required</c>, and the gateway decides.
/// </remarks>
internal sealed class GatewayCall
{
    /// <summary>With an explicit deadline, the gateway's explanation should arrive before the client gives up.</summary>
    private static readonly TimeSpan DeadlineMargin = TimeSpan.FromMilliseconds(250);

    private readonly GatewayConnection _connection;
    private readonly string _name;
    private readonly string _path;
    private readonly ReadOnlyMemory<byte> _arguments;
    private readonly RequestOptions _options;
    private readonly string? _requestId;
    private readonly long _startedAt;
    private bool _mayHaveRun;

    private GatewayCall(GatewayConnection connection, string name, string path, ReadOnlyMemory<byte> arguments, RequestOptions options)
    {
        (_connection, _options, _startedAt) = (connection, options, connection.Clock.GetTimestamp());
        (_name, _path, _arguments) = (name, path, arguments);
        _requestId = options.RequestId ?? (options.IsReadOnly ? null : Guid.NewGuid().ToString("N"));
        if (_requestId is not null && options.Attempts is { } attempts)
        {
            _requestId = attempts.Begin(_requestId);
        }
    }

    private TimeSpan Elapsed => _connection.Clock.GetElapsedTime(_startedAt);

    /// <summary>Sends a call. Returns a reply, a refusal or a cancellation.</summary>
    /// <exception cref="MeshException">The call has failed in another way.</exception>
    public static async ValueTask<RequestResult> SendAsync(
        GatewayConnection connection, string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, TimeSpan defaultTimeout,
        CancellationToken cancellationToken)
    {
        if (Validate(key, options) is { } invalid)
        {
            return invalid.Result;
        }

        TypedCall.TryRead(payload.Span, out var methodBytes, out _, out var arguments);
        var method = Encoding.UTF8.GetString(methodBytes);
        var path = $"v1/services/{service}/{Uri.EscapeDataString(key)}/{Uri.EscapeDataString(method)}";
        var call = new GatewayCall(connection, $"{NameSyntax.DescribeKey(service, key)}/{method}", path, payload[^arguments.Length..], options);
        return await call.CompleteAsync(defaultTimeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a query.</summary>
    /// <inheritdoc cref="SendAsync" path="/exception"/>
    public static ValueTask<RequestResult> SendQueryAsync(
        GatewayConnection connection, string service, ReadOnlyMemory<byte> query, RequestOptions options, TimeSpan defaultTimeout,
        CancellationToken cancellationToken) =>
        new GatewayCall(connection, $"{service}/query", $"v1/queries/{service}", query, options).CompleteAsync(defaultTimeout, cancellationToken);

    private static Attempt? Validate(string key, in RequestOptions options)
    {
        if (GatewayConnection.ValidateKey(key) is { } error)
        {
            return Attempt.Create(Outcome.Rejected, Reason.InvalidKey, error);
        }

        if (options.RequestId is { } id && !RequestOptions.IsRequestId(id))
        {
            return Attempt.Create(Outcome.Rejected, Reason.InvalidRequestId, "the request ID must have 1 to 128 visible ASCII characters.");
        }

        return options.Deadline <= TimeSpan.Zero || options.Deadline > TimeSpan.FromDays(1)
            ? Attempt.Create(Outcome.Rejected, Reason.InvalidDeadline, "the deadline must be above zero, and at most the cluster's maximum.")
            : null;
    }

    private async ValueTask<RequestResult> CompleteAsync(TimeSpan defaultTimeout, CancellationToken cancellationToken)
    {
        var attempt = await RunAsync(_options.Deadline + DeadlineMargin ?? defaultTimeout, cancellationToken).ConfigureAwait(false);
        return attempt.Code is null || attempt.Result.Outcome == Outcome.Refused ? attempt.Result : throw attempt.ToException(_name);
    }

    private async Task<Attempt> RunAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var timeLimit = new CancellationTokenSource(timeout, _connection.Clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken);
        Attempt? last = null;
        Uri? inFlight = null;
        try
        {
            for (var failures = 1; ; failures++)
            {
                var gateway = _connection.Gateways.Choose();
                using var request = CreateRequest(gateway);
                if (await _connection.AuthorizeAsync(request, linked.Token).ConfigureAwait(false) is { } invalidToken)
                {
                    return Conclude(invalidToken);
                }

                linked.Token.ThrowIfCancellationRequested();
                inFlight = gateway;
                var attempt = await TryAsync(gateway, request, linked.Token).ConfigureAwait(false);
                (last, inFlight) = (attempt, null);
                _mayHaveRun |= attempt.Result.Outcome == Outcome.Unknown;
                var pause = RetryRules.GetPause(failures, _connection.Gateways.Count);
                if (!RetryRules.ShouldRetry(attempt, _options.Idempotent) || Elapsed + pause >= (_options.Deadline ?? timeout)
                    || Elapsed >= RetryRules.MaxRetryTime)
                {
                    return Conclude(attempt);
                }

                await Task.Delay(pause, _connection.Clock, linked.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (linked.IsCancellationRequested)
        {
            _mayHaveRun |= inFlight is not null;
            return Conclude(cancellationToken.IsCancellationRequested ? CreateCancellation() : CreateTimeout(inFlight, last));
        }
    }

    private async Task<Attempt> TryAsync(Uri gateway, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Attempt attempt;
        var transmissions = RepeatGuard.Watch(request);
        try
        {
            using var response = await _connection.SendAsync(request, HttpCompletionOption.ResponseContentRead, cancellationToken)
                .ConfigureAwait(false);
            attempt = response.RequestMessage?.Method == HttpMethod.Get
                ? Attempt.FromRedirect(gateway)
                : await Attempt.FromResponseAsync(gateway, response, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (Attempt.IsNetworkFailure(exception))
        {
            cancellationToken.ThrowIfCancellationRequested();
            attempt = Attempt.FromException(gateway, exception);
        }

        _mayHaveRun |= transmissions.WasRepeated;
        if (attempt.IsGatewayFailure)
        {
            _connection.OnFailed(gateway, attempt.Result.Detail!);
        }
        else
        {
            _connection.Gateways.OnAnswered(gateway);
        }

        return attempt;
    }

    private HttpRequestMessage CreateRequest(Uri gateway)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, new Uri(gateway, _path)) { Content = new ReadOnlyMemoryContent(_arguments) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        if (_requestId is not null)
        {
            request.Headers.TryAddWithoutValidation("Mesh-Request-Id", _requestId);
        }

        if (_options.Idempotent is { } idempotent)
        {
            request.Headers.Add(RepeatGuard.IdempotentHeader, idempotent ? "true" : "false");
        }
        else if (_mayHaveRun)
        {
            request.Headers.Add(RepeatGuard.IdempotentHeader, "required");
        }

        if (_options.Deadline is { } deadline)
        {
            request.Headers.Add("Mesh-Deadline-Ms", Math.Max(1, (long)(deadline - Elapsed).TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        }

        return request;
    }

    private static Attempt CreateCancellation() => Attempt.Create(Outcome.Rejected, Reason.Cancelled, "the caller canceled the request.");

    private Attempt CreateTimeout(Uri? inFlight, Attempt? last)
    {
        if (inFlight is null)
        {
            return last ?? Attempt.Create(Outcome.Rejected, Reason.Expired, "the deadline passed before the request was sent.");
        }

        var detail = $"the gateway {inFlight} did not reply before the deadline. The request may have run.";
        _connection.OnFailed(inFlight, detail);
        return Attempt.Create(Outcome.Unknown, Reason.DeadlineExceeded, detail);
    }

    /// <summary>Once an attempt may have run, no result may claim that the call did not run. A gateway can deny access without asking the key.</summary>
    private Attempt Conclude(in Attempt attempt) => _mayHaveRun
        && attempt.Result is { Outcome: Outcome.Rejected or Outcome.Unreachable } or { Reason: Reason.Forbidden or Reason.Unauthenticated }
        ? Attempt.Create(Outcome.Unknown, attempt.Result.Reason, $"an attempt may have run before this failure: {attempt.Result.Detail}")
        : attempt;
}
