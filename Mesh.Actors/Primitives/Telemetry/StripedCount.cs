using System.Numerics;
using System.Runtime.InteropServices;

namespace Mesh.Telemetry;

/// <summary>A counter for many threads at once, with a cache line for each processor. Thread-safe.</summary>
internal sealed class StripedCount
{
    private readonly Stripe[] _stripes =
        new Stripe[BitOperations.RoundUpToPowerOf2((uint)Math.Min(Environment.ProcessorCount, 64))];

    /// <summary>The total. Never decreases.</summary>
    public long Sum
    {
        get
        {
            var sum = 0L;
            foreach (ref var stripe in _stripes.AsSpan())
            {
                sum += Volatile.Read(ref stripe.Count);
            }

            return sum;
        }
    }

    /// <summary>Adds one.</summary>
    /// <returns>The count of this processor's stripe.</returns>
    public long Add() =>
        Interlocked.Increment(ref _stripes[Thread.GetCurrentProcessorId() & (_stripes.Length - 1)].Count);

    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Stripe
    {
        [FieldOffset(0)]
        public long Count;
    }
}
