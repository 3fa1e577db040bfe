namespace Mesh.Upstreams;

/// <summary>Splits requests without a key between this node's zone and the others. Pure.</summary>
internal static class ZoneSplit
{
    /// <summary>
    /// How much more than its healthy share a zone is trusted with: it keeps all its requests while 70 % of it is healthy.
    /// </summary>
    /// <remarks>Envoy's overprovisioning factor.</remarks>
    private const double OverprovisioningFactor = 1.4;

    /// <summary>The fraction of requests that stays in this zone, 0 to 1.</summary>
    /// <param name="near">The weights of this zone's instances: of the healthy ones, and of all.</param>
    /// <param name="far">The same for the other zones.</param>
    public static double Near((int Healthy, int All) near, (int Healthy, int All) far)
    {
        if (near.All == 0)
        {
            return 0;
        }

        var share = Math.Min(1, OverprovisioningFactor * near.Healthy / near.All);
        var elsewhere = far.All == 0 ? 0 : Math.Min(1, OverprovisioningFactor * far.Healthy / far.All);

        // When both together can't take everything, requests are split in proportion.
        return elsewhere <= 0 ? 1 : share + elsewhere >= 1 ? share : share / (share + elsewhere);
    }
}
