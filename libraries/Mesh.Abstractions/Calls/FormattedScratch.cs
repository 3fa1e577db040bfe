using System.Buffers;

namespace Mesh.TypedServices;

/// <summary>
/// Writes calls and results in the format of a contract, into memory that each thread keeps. <see cref="JsonScratch"/> does it in JSON.
/// </summary>
internal sealed class FormattedScratch
{
    private const int InitialBytes = 1_024;
    private const int MaxKeptBytes = 65_536;

    [ThreadStatic]
    private static FormattedScratch? _free;

    private readonly ArrayBufferWriter<byte> _payload = new(InitialBytes);
    private readonly ArrayBufferWriter<byte> _value = new(InitialBytes);

    /// <summary>Serializes a value.</summary>
    public static byte[] Write<T>(T value, MeshFormatAttribute format)
    {
        var scratch = Rent();
        format.Write(scratch._payload, value);
        return scratch.Return();
    }

    /// <summary>Serializes a call with its arguments, by name.</summary>
    /// <param name="method">The method.</param>
    /// <param name="head">What precedes the arguments in the payload.</param>
    /// <param name="arguments">The arguments of the method in C#, by position.</param>
    public static byte[] Write(ContractMethod method, ReadOnlySpan<byte> head, object?[] arguments)
    {
        var scratch = Rent();
        scratch._payload.Write(head);
        var hasDefaults = false;
        foreach (var parameter in method.Parameters)
        {
            hasDefaults |= parameter.IsDefault(arguments[parameter.Position]);
            ByteParts.Add(scratch._payload, parameter.NameBytes.Span);
            scratch._value.ResetWrittenCount();
            parameter.Formatted!.Write(scratch._value, arguments[parameter.Position]);
            ByteParts.Add(scratch._payload, scratch._value.WrittenSpan);
        }

        if (hasDefaults)
        {
            var list = JsonScratch.Rent();
            DefaultArguments.WriteList(list, method.Parameters.AsSpan(), arguments);
            ByteParts.Add(scratch._payload, DefaultArguments.Name);
            ByteParts.Add(scratch._payload, list.Written);
            list.Release();
        }

        return scratch.Return();
    }

    /// <summary>Takes the thread's scratch away while it is used: a format may run code that makes calls of its own.</summary>
    private static FormattedScratch Rent()
    {
        var scratch = _free ?? new FormattedScratch();
        _free = null;
        return scratch;
    }

    /// <summary>Not called after an exception, which leaves half a value.</summary>
    private byte[] Return()
    {
        var written = _payload.WrittenSpan.ToArray();
        if (_payload.Capacity <= MaxKeptBytes && _value.Capacity <= MaxKeptBytes)
        {
            _payload.ResetWrittenCount();
            _free = this;
        }

        return written;
    }
}
