using System.Buffers;

namespace Mesh.TypedServices;

/// <summary>
/// Writes and reads the values of a parameter in the format of its contract. Prepared once, so that a call needs no reflection.
/// </summary>
internal abstract class FormattedValue
{
    public static FormattedValue Of(Type type, MeshFormatAttribute format) =>
        (FormattedValue)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(type), format)!;

    public abstract void Write(IBufferWriter<byte> output, object? value);

    /// <exception cref="FormatException">The bytes are no such value.</exception>
    public abstract object? Read(ReadOnlyMemory<byte> bytes);

    private sealed class Typed<T>(MeshFormatAttribute format) : FormattedValue
    {
        public override void Write(IBufferWriter<byte> output, object? value) => format.Write(output, (T)value!);

        public override object? Read(ReadOnlyMemory<byte> bytes) => format.Read<T>(bytes);
    }
}
