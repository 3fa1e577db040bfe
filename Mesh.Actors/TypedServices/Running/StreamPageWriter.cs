using System.Buffers;
using System.Text;

namespace Mesh.TypedServices;

/// <summary>Writes a part of a stream, a <see cref="StreamPage{T}"/>: as JSON, or in the format that its caller has asked in.</summary>
internal abstract class StreamPageWriter<T>
{
    /// <summary>The bytes so far.</summary>
    public int Length => Page.WrittenCount;

    protected ArrayBufferWriter<byte> Page { get; } = new();

    public static StreamPageWriter<T> Of(ValueJson<T> json, MeshFormatAttribute? format) =>
        format is null ? new AsJson(json) : new Formatted(format);

    public abstract void Add(T item);

    /// <summary>Returns the part.</summary>
    /// <param name="next">The stream's id; null after the last item.</param>
    public abstract byte[] End(string? next);

    private sealed class AsJson : StreamPageWriter<T>
    {
        private readonly ValueJson<T> _json;
        private bool _hasItems;

        public AsJson(ValueJson<T> json)
        {
            _json = json;
            Page.Write("{\"items\":["u8);
        }

        public override void Add(T item)
        {
            Page.Write(_hasItems ? ","u8 : default);
            Page.Write(_json.Write(item, "an item"));
            _hasItems = true;
        }

        public override byte[] End(string? next)
        {
            Page.Write(next is null ? "]}"u8 : Encoding.UTF8.GetBytes($"],\"next\":\"{next}\"}}"));
            return Page.WrittenSpan.ToArray();
        }
    }

    private sealed class Formatted(MeshFormatAttribute format) : StreamPageWriter<T>
    {
        public override void Add(T item) => ByteParts.Add(Page, FormattedScratch.Write(item, format));

        public override byte[] End(string? next)
        {
            ByteParts.Add(Page, Encoding.ASCII.GetBytes(next ?? string.Empty));
            return Page.WrittenSpan.ToArray();
        }
    }
}
