using System.Collections.Immutable;
using System.Text;

namespace Mesh.Samples.AccessLog;

/// <summary>One line of the log.</summary>
/// <param name="Number">The line number, starting at 1.</param>
/// <param name="Bytes">The bytes of the line, without the line ending.</param>
/// <param name="IsSound">Whether the line is well-formed. The service must refuse a malformed line.</param>
internal sealed record LogLine(int Number, ReadOnlyMemory<byte> Bytes, bool IsSound);

/// <summary>The lines of one client, in the order of the file.</summary>
/// <param name="Client">The client's address, which is the first word of each line and serves as the key.</param>
/// <param name="Lines">The lines. There is at least one.</param>
/// <param name="Truth">The expected totals, computed from the file.</param>
internal sealed record ClientLog(string Client, ImmutableArray<LogLine> Lines, Totals Truth);

/// <summary>Reads an access log, client by client.</summary>
internal static class AccessLogFile
{
    /// <summary>
    /// Groups the lines of a log by client. Clients with the most lines come first, so that they do not delay the end of the replay. Empty
    /// lines and lines that start with a space are skipped.
    /// </summary>
    public static ImmutableArray<ClientLog> Read(ReadOnlyMemory<byte> file)
    {
        var clients = new Dictionary<string, (List<LogLine> Lines, ClientTruth Truth)>(StringComparer.Ordinal);
        foreach (var (number, bytes) in Lines(Plain(file)))
        {
            var text = Encoding.UTF8.GetString(bytes.Span);
            var client = text.Split(' ', 2)[0];
            if (client.Length == 0)
            {
                continue;
            }

            if (!clients.TryGetValue(client, out var log))
            {
                clients[client] = log = ([], new());
            }

            var request = LoggedRequest.Read(text);
            log.Lines.Add(new(number, bytes, request is not null));
            if (request is not null)
            {
                log.Truth.Add(request);
            }
        }

        return
        [
            .. clients
                .Select(entry => new ClientLog(entry.Key, [.. entry.Value.Lines], entry.Value.Truth.Totals))
                .OrderByDescending(client => client.Lines.Length)
                .ThenBy(client => client.Client, StringComparer.Ordinal),
        ];
    }

    /// <summary>Converts the file to UTF-8 without a byte order mark, in case an editor has changed its encoding.</summary>
    private static ReadOnlyMemory<byte> Plain(ReadOnlyMemory<byte> file) => file.Span switch
    {
        [0xEF, 0xBB, 0xBF, ..] => file[3..],
        [0xFF, 0xFE, ..] => Encoding.Convert(Encoding.Unicode, Encoding.UTF8, file[2..].ToArray()),
        [0xFE, 0xFF, ..] => Encoding.Convert(Encoding.BigEndianUnicode, Encoding.UTF8, file[2..].ToArray()),
        _ => file,
    };

    private static IEnumerable<(int Number, ReadOnlyMemory<byte> Bytes)> Lines(ReadOnlyMemory<byte> file)
    {
        var lineEnd = file.Span.Contains((byte)'\n') ? (byte)'\n' : (byte)'\r';
        for (var number = 1; !file.IsEmpty; number++)
        {
            var end = file.Span.IndexOf(lineEnd);
            var line = end < 0 ? file : file[..end];
            file = end < 0 ? default : file[(end + 1)..];
            yield return (number, line.Span.EndsWith("\r"u8) ? line[..^1] : line);
        }
    }
}
