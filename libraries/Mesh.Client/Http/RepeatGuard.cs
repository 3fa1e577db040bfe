using System.Net;

namespace Mesh.Client;

/// <summary>
/// The innermost handler. If a retry or hedging handler of the application repeats a request that may have run, this handler applies the
/// rule of the client's own retries: the gateway runs the request only if that is safe.
/// </summary>
internal sealed class RepeatGuard : DelegatingHandler
{
    public const string IdempotentHeader = "Mesh-Idempotent";

    /// <summary>Hedging handlers copy the options into each clone of a request.</summary>
    private static readonly HttpRequestOptionsKey<Transmissions> Key = new("Mesh.Transmissions");

    /// <summary>Starts to count how often a request is sent.</summary>
    public static Transmissions Watch(HttpRequestMessage request)
    {
        var transmissions = new Transmissions();
        request.Options.Set(Key, transmissions);
        return transmissions;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!request.Options.TryGetValue(Key, out var transmissions))
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }

        if (transmissions.Begin())
        {
            RequireIdempotence(request);
        }

        try
        {
            var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.TooManyRequests)
            {
                transmissions.OnNotRun(); // a handler may renew the token, or wait, and try again
            }

            return response;
        }
        catch (Exception exception) when (Attempt.WasNotSent(exception))
        {
            transmissions.OnNotRun();
            throw;
        }
    }

    private static void RequireIdempotence(HttpRequestMessage request)
    {
        if (!request.Headers.TryGetValues(IdempotentHeader, out var values))
        {
            request.Headers.Add(IdempotentHeader, "required");
        }
        else if (values.Contains("false"))
        {
            throw new HttpRequestException("A handler of the HttpClient tried to repeat a request that is not idempotent.");
        }
    }
}

/// <summary>The transmissions of one HTTP request by the handlers of the application. Thread-safe.</summary>
internal sealed class Transmissions
{
    private int _mayHaveRun;
    private volatile bool _wasRepeated;

    /// <summary>Whether a transmission may have run before the one whose result the client sees.</summary>
    public bool WasRepeated => _wasRepeated;

    /// <summary>Counts a transmission. Returns whether an earlier one may have run.</summary>
    public bool Begin()
    {
        if (Interlocked.Increment(ref _mayHaveRun) == 1)
        {
            return false;
        }

        _wasRepeated = true;
        return true;
    }

    public void OnNotRun() => Interlocked.Decrement(ref _mayHaveRun);
}
