using System.Diagnostics;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>Runs the script that <c>pbm completion bash</c> prints in a real bash.</summary>
public sealed class ShellCompletionTests
{
    [LinuxTheory(Requires.Programs)]
    [InlineData("pbm 127.0.0.1:9110 cluster le", "leader leave", "leader leave")]
    [InlineData("pbm 127.0.0.1:9110 cluster ", "show", "show")]
    [InlineData("pbm 127.0.0.1:91", "127.0.0.1:9110", "9110")] // bash ends its own words at colons
    public async Task BashHandsItsWordsToPbmAndOffersWhatItSays(string line, string said, string offered)
    {
        var script = (await ClientRun.Of("completion bash")).Output;
        var start = new ProcessStartInfo("bash", ["-c", $$"""
            pbm() { for word; do printf '<%s>' "$word" >&3; done; printf '%s\n' {{said}}; }
            {{script}}
            exec 3>&1
            COMP_WORDBREAKS=' :' COMP_LINE='{{line}}' COMP_POINT={{line.Length}}
            _pbm
            echo
            echo "${COMPREPLY[*]}"
            """])
        {
            RedirectStandardOutput = true,
        };

        using var bash = Process.Start(start)!;
        var output = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();

        var words = string.Concat(line.Split(' ')[1..].Select(word => $"<{word}>"));
        Assert.Equal($"<complete><-->{words}\n{offered}\n", output);
    }
}
