using System.Globalization;
using CsCheck;

namespace Mesh.Tests.Support;

/// <summary>Gives a test of a property the same values in each run. CsCheck's own seed decides only the first.</summary>
internal static class SeededValues
{
    private static readonly ulong Seed =
        ulong.Parse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED") ?? "1", CultureInfo.InvariantCulture);

    /// <summary>Draws the values from <c>MESH_PROPERTY_SEED</c>, by default 1. The seed that a failure names has no effect.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> values) => new FromSeed<T>(values);

    private sealed class FromSeed<T>(Gen<T> values) : Gen<T>
    {
        private readonly PCG _random = new(stream: 1, seed: Seed);

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            lock (_random)
            {
                return values.Generate(_random, min, out size);
            }
        }
    }
}
