using System.Buffers.Binary;

namespace Mesh.Background;

/// <summary>Creates unique IDs that ascend even if the clock does not advance, or moves backward. Thread-safe.</summary>
/// <remarks>EF Core inserts rows in the order of their keys, and that order becomes the order of the messages.</remarks>
internal sealed class AscendingIds(TimeProvider clock)
{
    private readonly Lock _lock = new();
    private UInt128 _last;

    public Guid Next()
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = Guid.CreateVersion7(clock.GetUtcNow()).TryWriteBytes(bytes, bigEndian: true, out _);
        lock (_lock)
        {
            _last = UInt128.Max(_last + 1, BinaryPrimitives.ReadUInt128BigEndian(bytes));
            BinaryPrimitives.WriteUInt128BigEndian(bytes, _last);
        }

        return new(bytes, bigEndian: true);
    }
}
