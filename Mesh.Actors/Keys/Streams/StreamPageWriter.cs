using System.Buffers;
using System.Text;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Writes a <see cref="StreamPage{T}"/>, as JSON or in the format of the caller's request.</summary>
internal abstract class StreamPageWriter<T>
{
    private const int MaxFramingBytes = 64; // before an item, and after the last one

    /// <summary>The number of bytes written so far.</summary>
    public int Length => Page.WrittenCount;

    protected bool HasItems { get; private set; }

    protected ArrayBufferWriter<byte> Page { get; } = new();

    public static StreamPageWriter<T> Create(ValueJson<T> json, MeshFormatAttribute? format) =>
        format is null ? new AsJson(json) : new Formatted(format);

    /// <summary>Adds an item, unless the page would then exceed the maximum size. The first item is always added.</summary>
    public bool TryAdd(T item, int maxBytes)
    {
        var written = Write(item);
        if (HasItems && Length + written.Length + MaxFramingBytes > maxBytes)
        {
            return false;
        }

        Add(written);
        HasItems = true;
        return true;
    }

    /// <summary>Completes the page, and returns its bytes.</summary>
    /// <param name="next">The stream's id; null after the last item.</param>
    public abstract byte[] End(string? next);

    protected abstract ReadOnlySpan<byte> Write(T item);

    protected abstract void Add(ReadOnlySpan<byte> item);

    private sealed class AsJson : StreamPageWriter<T>
    {
        private readonly ValueJson<T> _json;

        public AsJson(ValueJson<T> json)
        {
            _json = json;
            Page.Write("{\"items\":["u8);
        }

        protected override ReadOnlySpan<byte> Write(T item) => _json.Write(item, "a stream item");

        protected override void Add(ReadOnlySpan<byte> item)
        {
            Page.Write(HasItems ? ","u8 : default);
            Page.Write(item);
        }

        public override byte[] End(string? next)
        {
            Page.Write(next is null ? "]}"u8 : Encoding.UTF8.GetBytes($"],\"next\":\"{next}\"}}"));
            return Page.WrittenSpan.ToArray();
        }
    }

    private sealed class Formatted(MeshFormatAttribute format) : StreamPageWriter<T>
    {
        protected override ReadOnlySpan<byte> Write(T item) => FormattedScratch.Write(item, format);

        protected override void Add(ReadOnlySpan<byte> item) => ByteParts.Add(Page, item);

        public override byte[] End(string? next)
        {
            ByteParts.Add(Page, Encoding.ASCII.GetBytes(next ?? string.Empty));
            return Page.WrittenSpan.ToArray();
        }
    }
}
