using System.Collections.Concurrent;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Carts;

/// <summary>Fills shopping carts, and keeps what callers were told. Thread-safe.</summary>
internal sealed class CartBook(RepeatingCaller caller)
{
    private const int Carts = 200;

    private readonly ConcurrentQueue<Addition> _additions = [];
    private readonly ConcurrentQueue<CallResult> _answers = [];
    private int _last;

    /// <summary>Everything that was added, or may have been.</summary>
    internal IReadOnlyCollection<Addition> Additions => _additions;

    /// <summary>The answers to all additions.</summary>
    internal IReadOnlyCollection<CallResult> Answers => _answers;

    /// <summary>Adds the next number to any cart.</summary>
    internal Task AddAsync(Random random, string id) => AddAsync($"cart-{random.Next(Carts)}", keepFor: 0, id, random.Next());

    /// <summary>Adds the next number to a cart.</summary>
    /// <param name="cart">The cart.</param>
    /// <param name="keepFor">After how many seconds the cart is emptied; 0 for never.</param>
    /// <param name="id">The id of the request.</param>
    /// <param name="turn">Which gateway to try first.</param>
    internal async Task<CallResult> AddAsync(string cart, double keepFor, string id, int turn)
    {
        var number = Interlocked.Increment(ref _last);
        var answer = await caller.CallAsync(new Call("cart", cart, "add", new { number, keepFor }) { Id = $"add-{id}", Turn = turn }).ConfigureAwait(false);
        _additions.Enqueue(new(cart, number, answer.IsReplied));
        _answers.Enqueue(answer);
        return answer;
    }

    /// <summary>Returns what a cart has.</summary>
    /// <exception cref="InvalidOperationException">It does not answer.</exception>
    internal async Task<int[]> ShowAsync(string cart) =>
        (await caller.CallAsync(new Call("cart", cart, "show", new { })).ConfigureAwait(false)).Read<int[]>();

    /// <summary>Returns what all carts have that are not emptied.</summary>
    internal async Task<IReadOnlyDictionary<string, int[]>> ShowAllAsync()
    {
        var all = new Dictionary<string, int[]>();
        for (var cart = 0; cart < Carts; cart++)
        {
            all[$"cart-{cart}"] = await ShowAsync($"cart-{cart}").ConfigureAwait(false);
        }

        return all;
    }
}
