namespace Mesh.Upstreams;

/// <summary>Converts the weights of SRV records to weights of instances. Pure.</summary>
internal static class ServiceWeights
{
    private const int MaxWeight = 100;

    /// <summary>Scales weights to 1 to 100, keeping their proportions as far as possible.</summary>
    /// <remarks>
    /// Divides by the greatest common divisor first, so that equal weights all become 1. In Kubernetes each added or removed
    /// server changes all weights; this keeps the places on the ring as they are. Beside a weight of 0, which means hardly any
    /// requests (RFC 2782), the others are as large as possible, because 1 is the least that an instance can have.
    /// </remarks>
    /// <param name="weights">The weights of the SRV records, 0 to 65,535 each.</param>
    public static int[] Of(IReadOnlyCollection<int> weights)
    {
        var divisor = Math.Max(1, weights.Aggregate(0, GreatestCommonDivisor));
        var largest = weights.DefaultIfEmpty().Max() / divisor;
        var factor = largest > 0 && weights.Contains(0) ? Math.Max(1, MaxWeight / largest) : 1;
        return
        [
            .. weights.Select(weight => weight / divisor)
                .Select(weight => largest <= MaxWeight ? weight * factor : (int)Math.Round((double)weight * MaxWeight / largest))
                .Select(weight => Math.Max(1, weight)),
        ];
    }

    private static int GreatestCommonDivisor(int one, int other) => other == 0 ? one : GreatestCommonDivisor(other, one % other);
}
