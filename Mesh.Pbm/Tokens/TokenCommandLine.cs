using System.CommandLine;
using Mesh.Identity;
using Mesh.Inspection;

namespace Mesh.Pbm.Tokens;

/// <summary>The command line of <c>pbm token</c>: creates a token on this machine, without a node.</summary>
internal static class TokenCommandLine
{
    /// <summary>Builds its grammar; see <see cref="LocalCommandLine"/>.</summary>
    public static RootCommand Root(Terminal terminal)
    {
        var name = new Argument<string>("NAME") { Description = "The name of the caller, which appears in logs and audit entries." };
        var scopes = new Option<string[]>("--scope")
        {
            Description =
                $"A permission of the token: {AccessScope.Choices}. You can repeat this option. Default: the scopes of the previous token.",
            HelpName = "SCOPE",
        };
        scopes.CompletionSources.Add(
        [
            AccessScope.Viewer, AccessScope.Operator, AccessScope.Admin, AccessScope.Read,
            $"{AccessScope.Invoke}:*", $"{AccessScope.Forward}:*", $"{AccessScope.Listen}:*",
        ]);
        var finish = new Option<bool>("--finish") { Description = "Finish a token rotation, and keep only the newest token valid." };
        var directory = LocalCommandLine.Folder();
        name.Validators.Add(result => LocalCommandLine.Check(
            result, [result.GetValue(name) ?? ""], NameRules.IsCaller,
                "a valid name; it must be 1 to 63 letters, digits, '-', '_' and '.'"));
        scopes.Validators.Add(result => LocalCommandLine.Check(
            result, result.GetValue(scopes), scope => AccessScope.Parse(scope) is not null,
                $"a valid scope; it must be {AccessScope.Choices}"));
        var command = new Command(
            ClientWords.Token,
                "Creates a token (NAME.token) and the matching node configuration (NAME.conf). "
                + "If NAME already has a token, adds a second token for rotation.")
        {
            name, scopes, finish, directory,
        };
        command.SetAction(parsed => new TokenActions(terminal).Run(
            new TokenFolder(parsed.GetValue(directory)!),
            parsed.GetValue(name)!,
            [.. (parsed.GetValue(scopes) ?? []).Select(AccessScope.Parse).OfType<AccessScope>()],
            parsed.GetValue(finish)));
        return new RootCommand("pbm") { command };
    }
}
