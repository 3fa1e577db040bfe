namespace Mesh.Inspection;

/// <summary>Provides the input of a <c>pbm</c> command handler for one run of the command.</summary>
/// <param name="Arguments">The validated arguments, with defaults applied.</param>
/// <param name="Services">The node's service provider. Resolve services when the handler runs, not earlier.</param>
/// <param name="Cancellation">
/// A token that is canceled when the user interrupts the command, the client disconnects, or the node stops.
/// </param>
public sealed record CommandContext(
    CommandArguments Arguments,
    IServiceProvider Services,
    CancellationToken Cancellation)
{
    /// <summary>Gets a description of the client: its address, its port, and the names in its token and certificate.</summary>
    public string Client { get; init; } = "a client";

    internal IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    /// <summary>Returns the text of the file that the client sent for a mandatory argument.</summary>
    /// <param name="argument">The name of an argument that has <see cref="ArgumentDefinition.IsFile"/> set.</param>
    /// <exception cref="CommandFailedException">The client did not send the file.</exception>
    public string TextOf(string argument) => Files.GetValueOrDefault(argument) ?? throw new CommandFailedException(
        $"The node did not receive the file {Arguments.Required(argument)}. This pbm is older than the node and does not send files. "
        + "Upgrade pbm.");
}
