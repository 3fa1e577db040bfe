using System.Globalization;
using System.Text;

namespace Mesh.Faults.HttpCases;

/// <summary>Reads HTTP/1.1 messages from a connection as they are: each character is one byte.</summary>
internal sealed class RawInput(Stream stream)
{
    private const string EndOfHead = "\r\n\r\n";

    private readonly byte[] _bytes = new byte[64 << 10];
    private readonly StringBuilder _buffer = new();

    /// <summary>Returns the values of a header, joined with commas; null without one.</summary>
    internal static string? Header(string head, string name)
    {
        var values = head.Split("\r\n").Skip(1)
            .Where(line => line.StartsWith(name + ":", StringComparison.OrdinalIgnoreCase))
            .Select(line => line[(name.Length + 1)..].Trim(' ', '\t'))
            .ToArray();
        return values.Length == 0 ? null : string.Join(", ", values);
    }

    /// <summary>Reads up to the end of the headers; null when the connection has ended.</summary>
    internal async Task<string?> HeadAsync(CancellationToken cancellation = default)
    {
        while (true)
        {
            var text = _buffer.ToString();
            if (text.IndexOf(EndOfHead, StringComparison.Ordinal) is var end and >= 0)
            {
                _buffer.Remove(0, end + EndOfHead.Length);
                return text[..(end + 2)];
            }

            if (!await MoreAsync(cancellation).ConfigureAwait(false))
            {
                return null;
            }
        }
    }

    /// <summary>Reads the body that belongs to a request's headers, and joins its chunks.</summary>
    internal async Task<string> BodyAsync(string head, CancellationToken cancellation = default)
    {
        if (Header(head, "Transfer-Encoding")?.Contains("chunked", StringComparison.OrdinalIgnoreCase) != true)
        {
            return Header(head, "Content-Length") is { } length
                ? await TakeAsync(int.Parse(length, CultureInfo.InvariantCulture), cancellation).ConfigureAwait(false)
                : string.Empty;
        }

        var body = new StringBuilder();
        while (true)
        {
            var size = int.Parse((await LineAsync(cancellation).ConfigureAwait(false)).Split(';')[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            if (size == 0)
            {
                while ((await LineAsync(cancellation).ConfigureAwait(false)).Length > 0)
                {
                    // a trailer
                }

                return body.ToString();
            }

            body.Append(await TakeAsync(size, cancellation).ConfigureAwait(false));
            await LineAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Reads everything until the connection ends.</summary>
    internal async Task<string> RestAsync(CancellationToken cancellation)
    {
        while (await MoreAsync(cancellation).ConfigureAwait(false))
        {
            // until it ends
        }

        return Taken(_buffer.Length);
    }

    /// <summary>Reads this many bytes.</summary>
    internal async Task<string> TakeAsync(int length, CancellationToken cancellation = default)
    {
        while (_buffer.Length < length)
        {
            if (!await MoreAsync(cancellation).ConfigureAwait(false))
            {
                throw new IOException($"The connection ended after {_buffer.Length} of {length} bytes.");
            }
        }

        return Taken(length);
    }

    private async Task<string> LineAsync(CancellationToken cancellation)
    {
        int end;
        while ((end = _buffer.ToString().IndexOf("\r\n", StringComparison.Ordinal)) < 0)
        {
            if (!await MoreAsync(cancellation).ConfigureAwait(false))
            {
                throw new IOException("The connection ended within a chunk.");
            }
        }

        return Taken(end + 2)[..end];
    }

    private string Taken(int length)
    {
        var taken = _buffer.ToString(0, length);
        _buffer.Remove(0, length);
        return taken;
    }

    private async Task<bool> MoreAsync(CancellationToken cancellation)
    {
        var read = await stream.ReadAsync(_bytes, cancellation).ConfigureAwait(false);
        _buffer.Append(Encoding.Latin1.GetString(_bytes, 0, read));
        return read > 0;
    }
}
