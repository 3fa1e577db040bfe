using System.Collections.Concurrent;
using Mesh.Faults.Databases;

namespace Mesh.Faults.Bank;

/// <summary>Counts the money twice a second: what accounts have and what is in their mailboxes, at one moment of the database.</summary>
internal sealed class MoneyWatch : IAsyncDisposable
{
    /// <summary>In an upgrade, the tables begin as those of Mesh 1.x, where <c>args</c> is named <c>body</c>.</summary>
    private const string Money = """
        select (select coalesce(sum((state ->> 'cents')::bigint), 0) from mesh_state where service = 'account' and key between 'a' and 'r')
             + (select coalesce(sum((coalesce(to_json(m) -> 'args', to_json(m) -> 'body') ->> 'cents')::bigint), 0)
                  from mesh_message m where service = 'account' and method like 'deposit%')
        """;

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<long> _sums = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _counting;

    internal MoneyWatch(AskDatabase ask) => _counting = CountAsync(ask);

    /// <summary>The sums, in their order.</summary>
    internal IReadOnlyCollection<long> Sums => _sums;

    /// <summary>Counts for the last time.</summary>
    internal async Task EndAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _counting.ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task CountAsync(AskDatabase ask)
    {
        while (true)
        {
            var isLast = _stop.IsCancellationRequested;
            if (await ask(Money).ConfigureAwait(false) is { } sum)
            {
                _sums.Enqueue(sum);
            }

            if (isLast)
            {
                return;
            }

            await Task.Delay(Between, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
