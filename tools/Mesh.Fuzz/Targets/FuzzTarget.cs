using System.Text;

namespace Mesh.Fuzz.Targets;

/// <summary>A parser, and what must hold for it with any input. Used by one thread at a time.</summary>
internal abstract class FuzzTarget
{
    private const int KiB = 1 << 10;

    /// <summary>The target's name on the command line and in the corpus.</summary>
    public abstract string Name { get; }

    /// <summary>The inputs from which mutation starts: what the program's own writers write, or what is known to be valid.</summary>
    public abstract IEnumerable<byte[]> Seeds { get; }

    /// <summary>Pieces that are worth inserting into an input.</summary>
    public virtual IEnumerable<byte[]> Words => [];

    /// <summary>The maximum length of an input, slightly more than the parser accepts.</summary>
    public virtual int MaxInputBytes => 16 * KiB;

    /// <summary>The maximum number of heap bytes that parsing may allocate.</summary>
    /// <param name="inputBytes">The length of the input.</param>
    public virtual long MaxAllocated(int inputBytes) => (256 * KiB) + (64L * inputBytes);

    /// <summary>
    /// Parses the input, and catches the exceptions that the parser documents. Any other exception is a finding. The time and the
    /// allocated memory are measured.
    /// </summary>
    public abstract void Parse(byte[] input);

    /// <summary>
    /// Checks what else must hold, for example that values are written as they were read, or that split input gives the same
    /// result.
    /// </summary>
    /// <exception cref="FindingException">Something does not hold.</exception>
    public virtual void Check(byte[] input)
    {
    }

    /// <summary>Converts texts to bytes.</summary>
    protected static IEnumerable<byte[]> Utf8(params IEnumerable<string> texts) => texts.Select(Encoding.UTF8.GetBytes);

    /// <inheritdoc/>
    public override string ToString() => Name;
}

/// <summary>A check failed.</summary>
internal sealed class FindingException(string message) : Exception(message)
{
    /// <summary>Throws if the condition is false.</summary>
    internal static void ThrowUnless(bool holds, string message)
    {
        if (!holds)
        {
            throw new FindingException(message);
        }
    }

    /// <summary>Throws if the texts differ.</summary>
    internal static void ThrowUnlessSame(string? one, string? other, string what) =>
        ThrowUnless(one == other, $"{what}: '{one}' became '{other}'");
}
