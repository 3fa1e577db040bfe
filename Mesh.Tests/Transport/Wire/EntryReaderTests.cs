using System.Text;
using Mesh.Primitives;

namespace Mesh.Tests.Transport;

/// <summary>The texts of entries.</summary>
public sealed class EntryReaderTests
{
    [Theory]
    [InlineData("cart", "cart", true)]
    [InlineData("cart", "card", false)]
    [InlineData("cart", "car", false)]
    [InlineData("cart", "carts", false)]
    [InlineData("cart", null, false)]
    [InlineData("é", "Ã©", false)] // its two bytes, each taken for a character
    public void ATextSharesTheLastOneOnlyIfItIsTheSame(string sent, string? last, bool isShared)
    {
        var entry = new EntryReader(Encoding.UTF8.GetBytes($"{sent}s"));

        var read = entry.ReadString(entry.Remaining - 1, last);

        Assert.Equal((sent, isShared, 1), (read, ReferenceEquals(read, last), entry.Remaining));
    }

    [Fact]
    public void ATextThatIsCutOffIsRefusedAlsoIfItBeginsLikeTheLastOne() =>
        Assert.Throws<WireProtocolException>(() => new EntryReader("car"u8).ReadString(4, "cart"));

    [Fact]
    public void PlainTextHasAnyCharacterButThoseOfControl()
    {
        var characters = Enumerable.Range(0, 0x200).Select(code => (char)code).ToArray();

        Assert.Equal(characters.Where(char.IsControl), characters.Where(IsRefused));
    }

    private static bool IsRefused(char character)
    {
        var text = Encoding.UTF8.GetBytes($"a{character}");
        byte[] entry = [(byte)text.Length, 0, .. text];
        return Record.Exception(() => new EntryReader(entry).ReadPlainText(maxBytes: 8)) is WireProtocolException;
    }
}
