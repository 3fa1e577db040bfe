namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Draws keys uniformly by xorshift64*, in a few nanoseconds each. Not thread-safe: each loop has its own.</summary>
/// <param name="seed">Selects the sequence; any number.</param>
/// <param name="keys">The keys to draw from.</param>
internal struct KeyGenerator(int seed, KeySlice keys)
{
    private ulong _state = (ulong)(uint)seed * 0x9E37_79B9_7F4A_7C15 | 1; // never 0, which would give only zeros

    internal string Next()
    {
        _state ^= _state >> 12;
        _state ^= _state << 25;
        _state ^= _state >> 27;
        var drawn = (_state * 0x2545_F491_4F6C_DD1D) >> 32;
        return Workload.Keys[keys.First + (int)((drawn * (uint)keys.Count) >> 32)];
    }
}
