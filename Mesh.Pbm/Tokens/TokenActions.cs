using System.Collections.Immutable;
using Mesh.Identity;

namespace Mesh.Pbm.Tokens;

/// <summary>Runs <c>pbm token</c>, and prints the next steps but never the token itself.</summary>
internal sealed class TokenActions(Terminal terminal)
{
    public int Run(TokenFolder folder, string name, ImmutableArray<AccessScope> scopes, bool finish)
    {
        var (token, settings) = (folder.TokenFile(name), folder.SettingsFile(name));
        if (finish)
        {
            if (!scopes.IsEmpty)
            {
                throw new PbmException(ExitCode.Usage, "--scope cannot be used with --finish. Set the scopes when you create a token.");
            }

            folder.Finish(name);
            Say(
                $"{settings} now contains only the newest token. Copy the file to all nodes, "
                + "and send each node SIGHUP to revoke the old token.");
            return ExitCode.Done;
        }

        var hasFormer = folder.Make(name, scopes);
        Say($"Created {token}, a new token for {name} that only you can read. {settings} contains its hash and scopes.");
        if (hasFormer)
        {
            Say("The old token is still valid. Complete each of these steps everywhere before you start the next:");
            Say($"  1. Copy {settings} to all nodes, and send each node SIGHUP.");
            Say($"  2. Give {token} to the users of the token.");
            Say($"  3. Run pbm token {name} --finish -d {folder.Directory}, and repeat step 1.");
        }
        else
        {
            Say($"Next: start the nodes with {settings} after their other files: --config node.conf --config {settings}");
            Say($"For pbm, use --token-file {token} or PBM_TOKEN_FILE. For HTTP, send the header Authorization: Bearer TOKEN.");
        }

        return ExitCode.Done;
    }

    private void Say(string line) => terminal.WriteLine([new(line)]);
}
