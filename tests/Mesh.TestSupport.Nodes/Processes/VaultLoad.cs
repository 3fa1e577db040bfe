using System.Collections.Concurrent;
using System.Diagnostics;

namespace Mesh.Tests.Support;

/// <summary>Adds numbers to the vaults of the fault suite through a gateway, and knows which additions were acknowledged.</summary>
internal sealed class VaultLoad(HttpClient http, Uri gateway, int keys) : IAsyncDisposable
{
    private const int Callers = 8;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentBag<(string Key, int Number)> _acknowledged = [];
    private readonly ConcurrentBag<string> _failed = [];
    private Task[] _callers = [];
    private int _next;
    private long _longest;

    /// <summary>How many additions were acknowledged.</summary>
    public int Acknowledged => _acknowledged.Count;

    /// <summary>The longest time that a caller has waited for its answer.</summary>
    public TimeSpan Longest => new(Volatile.Read(ref _longest));

    /// <summary>What the other callers got.</summary>
    public IReadOnlyCollection<string> Failed => _failed;

    public static string KeyOf(int number, int keys) => $"vault-{number % keys}";

    public void Start() => _callers = [.. Enumerable.Range(0, Callers).Select(_ => Task.Run(CallAsync))];

    /// <summary>Completes when all callers have their last answer.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_callers);
    }

    /// <summary>Returns the acknowledged additions that are not there exactly once.</summary>
    public async Task<string[]> WrongAsync(Uri asked)
    {
        var acknowledged = _acknowledged.ToArray(); // callers may go on
        var stored = new Dictionary<string, int[]>();
        foreach (var key in acknowledged.Select(one => one.Key).Distinct())
        {
            stored[key] = (await http.GetFromJsonAsync<int[]>(new Uri(asked, $"/v1/services/vault/{key}/show")))!;
        }

        return
        [
            .. stored.Where(vault => vault.Value.Distinct().Count() < vault.Value.Length).Select(vault => $"{vault.Key} has numbers twice"),
            .. acknowledged.Where(one => !stored[one.Key].Contains(one.Number)).Select(one => $"{one.Key} has no {one.Number}"),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    private async Task CallAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var number = Interlocked.Increment(ref _next);
            var key = KeyOf(number, keys);
            var began = Stopwatch.GetTimestamp();
            try
            {
                using var answer = await http.PostAsJsonAsync(new Uri(gateway, $"/v1/services/vault/{key}/add"), new { number });
                var took = Stopwatch.GetElapsedTime(began).Ticks;
                for (var longest = Volatile.Read(ref _longest); took > longest; longest = Volatile.Read(ref _longest))
                {
                    Interlocked.CompareExchange(ref _longest, took, longest);
                }

                if (answer.IsSuccessStatusCode)
                {
                    _acknowledged.Add((key, number));
                }
                else
                {
                    _failed.Add(await answer.Content.ReadAsStringAsync());
                }
            }
            catch (HttpRequestException fault)
            {
                _failed.Add(fault.Message); // its gateway was killed
                return;
            }
        }
    }
}
