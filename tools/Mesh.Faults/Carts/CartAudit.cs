using Mesh.Faults.Checking;

namespace Mesh.Faults.Carts;

/// <summary>Compares what callers were told with what the carts have. Pure.</summary>
internal static class CartAudit
{
    /// <summary>Everything that was acknowledged is in its cart.</summary>
    internal const string Missing = "missing";

    /// <summary>Nothing is in a cart twice, or in a cart to which it was not added.</summary>
    internal const string Twice = "twice or strange";

    /// <summary>Returns what is wrong.</summary>
    /// <param name="additions">Everything that was added, or may have been.</param>
    /// <param name="carts">What the carts have.</param>
    internal static IEnumerable<Violation> Violations(IEnumerable<Addition> additions, IReadOnlyDictionary<string, int[]> carts)
    {
        var added = additions.ToLookup(addition => addition.Cart);
        foreach (var (cart, numbers) in carts)
        {
            foreach (var lost in added[cart].Where(addition => addition.IsAcknowledged).Select(addition => addition.Number).Except(numbers))
            {
                yield return new(Missing, $"{lost} is not in {cart}");
            }

            var left = numbers.ToList();
            foreach (var addition in added[cart])
            {
                left.Remove(addition.Number);
            }

            foreach (var number in left)
            {
                yield return new(Twice, $"{number} is in {cart} once too often");
            }
        }
    }
}
