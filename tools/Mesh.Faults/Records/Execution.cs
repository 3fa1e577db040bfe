using System.Globalization;

namespace Mesh.Faults.Records;

/// <summary>One line of a node's record: what it ran, and when.</summary>
/// <param name="What">What happened.</param>
/// <param name="Number">The request's number; 0 for events without a request.</param>
/// <param name="Service">The service.</param>
/// <param name="Key">The key, which has no blanks; <c>-</c> for none.</param>
/// <param name="Node">The node's stable name.</param>
/// <param name="Process">The process id, which differs between two starts of a node.</param>
/// <param name="At">Nanoseconds of the monotonic clock, which all processes of the machine share.</param>
/// <param name="Term">The term that the handler received; 0 without strict affinity.</param>
/// <param name="Activation">The number of the actor in its process; 0 if there is no actor.</param>
/// <param name="Step">The number of the request in its activation, from 1; 0 if there is no actor.</param>
/// <param name="Granting">How many voters granted the lease when the request started, by the node's own count.</param>
/// <param name="Voters">How many voters there are; 0 if the lease was not checked.</param>
internal readonly record struct Execution(
    RecordedEvent What,
    long Number,
    string Service,
    string Key,
    string Node,
    int Process,
    long At,
    long Term,
    int Activation,
    int Step,
    int Granting = 0,
    int Voters = 0)
{
    private const int Fields = 12;

    /// <summary>The line, without its line break.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{What} {Number} {Service} {Key} {Node} {Process} {At} {Term} {Activation} {Step} {Granting} {Voters}");

    /// <summary>Parses a line; null if it is incomplete because its process died.</summary>
    internal static Execution? Parse(string line)
    {
        var words = line.Split(' ');
        if (words.Length != Fields || !Enum.TryParse<RecordedEvent>(words[0], out var what))
        {
            return null;
        }

        return new(
            what,
            Long(words[1]),
            words[2],
            words[3],
            words[4],
            (int)Long(words[5]),
            Long(words[6]),
            Long(words[7]),
            (int)Long(words[8]),
            (int)Long(words[9]),
            (int)Long(words[10]),
            (int)Long(words[11]));
    }

    private static long Long(string word) => long.Parse(word, CultureInfo.InvariantCulture);
}
