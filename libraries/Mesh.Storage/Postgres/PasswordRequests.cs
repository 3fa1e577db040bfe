namespace Mesh.Storage.Postgres;

/// <summary>Calls the application's password provider, which may take longer than an attempt to connect. Thread-safe.</summary>
/// <remarks>
/// A request continues when its attempt times out, and all attempts share the running request. A slow result is reused for a short time,
/// because a node needs several connections to open its store.
/// </remarks>
/// <param name="provider">Returns the current password.</param>
/// <param name="clock">Measures the requests.</param>
internal sealed class PasswordRequests(Func<CancellationToken, ValueTask<string>> provider, TimeProvider clock)
{
    /// <summary>After this time, a request is canceled, and the next attempt calls the provider again.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the result of a slow request is reused.</summary>
    public static readonly TimeSpan ReuseTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan SlowRequest = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private volatile Task<Password>? _latest;

    /// <summary>Whether the provider has been called, and has not returned yet.</summary>
    public bool IsPending => _latest is { IsCompleted: false };

    /// <summary>Returns the password for a new connection.</summary>
    /// <param name="cancellationToken">Ends the wait, but not the request.</param>
    /// <exception cref="DatabaseException">The provider has failed.</exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellationToken)
    {
        Task<Password> request;
        lock (_lock)
        {
            request = _latest is { } latest && CanShare(latest) ? latest : _latest = RequestAsync();
        }

        return (await request.WaitAsync(cancellationToken).ConfigureAwait(false)).Text;
    }

    private bool CanShare(Task<Password> request) => !request.IsCompleted
        || (request is { IsCompletedSuccessfully: true, Result.WasSlow: true } && clock.GetElapsedTime(request.Result.ReceivedAt) < ReuseTime);

    private async Task<Password> RequestAsync()
    {
        var startedAt = clock.GetTimestamp();
        using var timeout = new CancellationTokenSource(RequestTimeout, clock);
        var token = timeout.Token;
        try
        {
            // The provider may block its thread, and may ignore the token.
            var text = await Task.Run(() => provider(token).AsTask(), token).WaitAsync(token).ConfigureAwait(false);
            return new(text, clock.GetTimestamp(), WasSlow: clock.GetElapsedTime(startedAt) >= SlowRequest);
        }
        catch (Exception exception) // the application's code may throw anything
        {
            var reason = token.IsCancellationRequested ? $"it did not return within {RequestTimeout.TotalSeconds} s" : exception.Message;
            throw new DatabaseException(DatabaseFault.NotReached, $"the password provider has failed: {reason}", exception);
        }
    }

    private readonly record struct Password(string Text, long ReceivedAt, bool WasSlow);
}
