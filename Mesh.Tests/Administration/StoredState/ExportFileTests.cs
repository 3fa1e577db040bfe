using System.Text;
using Mesh.Inspection.Protocol;
using Mesh.Pbm;

namespace Mesh.Tests.Administration;

public sealed class ExportFileTests : IDisposable
{
    private const string PlainKey = """{"service":"account","key":"anna","state":{"method":"card","wake":7},"wake":null}""";
    private const string Message = """{"service":"account","key":"anna","method":"deposit","kind":"message","state":"queued"}""";
    private const string KeyWithReminder = """{"service":"account","key":"ben","reminders":{},"wake":"2027-01-02T12:00:00Z"}""";

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData(Message)]
    [InlineData(KeyWithReminder)]
    public void ReadParts_FileHasWork_ReturnsOnePart(string work)
    {
        var text = WriteFile(length: 3 * LineParts.Usual, lastLine: work);

        Assert.Equal([text], ReadParts());
    }

    [Theory]
    [InlineData(Message)]
    [InlineData(KeyWithReminder)]
    public void ReadParts_FileWithWorkExceedsTheLimit_IsRefusedBeforeItsFirstPart(string work)
    {
        WriteFile(length: FileText.MaxChars + 1, lastLine: work);

        var refusal = Assert.Throws<PbmException>(() => ReadParts().First());

        Assert.Contains("may have at most 16777216 characters", refusal.Message);
    }

    [Fact]
    public void ReadParts_FileWithoutWorkExceedsTheLimit_ReturnsSeveralParts()
    {
        var text = WriteFile(length: FileText.MaxChars + 1, lastLine: PlainKey);

        string[] parts = [.. ReadParts()];

        Assert.InRange(parts.Length, 8, 9);
        Assert.Equal(text, string.Concat(parts));
    }

    private IEnumerable<string> ReadParts() => ExportFile.ReadParts(_path, Encoding.UTF8, mustBeComplete: false);

    /// <summary>Writes at least as many characters, with a byte order mark and the line ends of Windows.</summary>
    private string WriteFile(int length, string lastLine)
    {
        var line = PlainKey.PadRight(10_000) + "\r\n";
        var text = string.Concat(Enumerable.Repeat(line, (length / line.Length) + 1)) + lastLine;
        File.WriteAllText(_path, text, Encoding.UTF8);
        return text;
    }
}
