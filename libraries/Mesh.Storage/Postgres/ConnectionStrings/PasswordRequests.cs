namespace Mesh.Storage.Postgres;

/// <summary>Calls the application's password provider, which may take longer than an attempt to connect. Thread-safe.</summary>
/// <remarks>
/// A request continues when its attempt times out, and an attempt takes the first result of any running request. A later attempt adds a
/// request, because the earlier requests may hang. A slow result is reused for a short time, because a node needs several connections to
/// open its store.
/// </remarks>
/// <param name="provider">Returns the current password.</param>
/// <param name="clock">Measures the requests.</param>
internal sealed class PasswordRequests(Func<CancellationToken, ValueTask<string>> provider, TimeProvider clock)
{
    /// <summary>The maximum number of requests for which an attempt waits.</summary>
    public const int MaxRequests = 4;

    /// <summary>After this time, a request is canceled.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the result of a slow request is reused.</summary>
    public static readonly TimeSpan ReuseTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan SlowRequest = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<Task<Password>> _requests = [];
    private long _lastStartedAt;
    private Password? _lastResult;

    /// <summary>Whether the provider has been called, and has not returned yet.</summary>
    public bool IsPending
    {
        get
        {
            lock (_lock)
            {
                CollectResults();
                return _requests.Count > 0;
            }
        }
    }

    /// <summary>Returns the password for a new connection.</summary>
    /// <param name="cancellationToken">Ends the wait, but not the request.</param>
    /// <exception cref="DatabaseException">The provider has failed.</exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellationToken)
    {
        Task<Task<Password>> first;
        lock (_lock)
        {
            CollectResults();
            if (_lastResult is { WasSlow: true } last && clock.GetElapsedTime(last.ReceivedAt) < ReuseTime)
            {
                return last.Text;
            }

            if (_requests.Count == 0 || (_requests.Count < MaxRequests && clock.GetElapsedTime(_lastStartedAt) >= SlowRequest))
            {
                _lastStartedAt = clock.GetTimestamp();
                _requests.Add(RequestAsync());
            }

            first = Task.WhenAny(_requests.ToArray());
        }

        return (await first.Unwrap().WaitAsync(cancellationToken).ConfigureAwait(false)).Text;
    }

    /// <summary>Ends the reuse of a slow result, because the server has refused a login.</summary>
    public void OnLoginRefused()
    {
        lock (_lock)
        {
            CollectResults();
            _lastResult = null;
        }
    }

    /// <summary>Removes the requests that have ended. After a success, the other requests are left to their timeout.</summary>
    private void CollectResults()
    {
        var ended = _requests.FindAll(request => request.IsCompleted);
        _requests.RemoveAll(ended.Contains);
        if (ended.FindLast(request => request.IsCompletedSuccessfully) is { } succeeded)
        {
            _lastResult = succeeded.Result;
            _requests.Clear();
        }
    }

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
