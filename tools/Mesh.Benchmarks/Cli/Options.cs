using System.CommandLine;
using System.CommandLine.Parsing;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Cli;

/// <summary>Options that several verbs share.</summary>
internal static class Options
{
    /// <summary>A whole number of at least <paramref name="least"/>.</summary>
    internal static Option<int> Number(string name, string description, int value, int least = 1)
    {
        var option = new Option<int>(name)
        { Description = description, HelpName = "N", DefaultValueFactory = _ => value };
        option.Validators.Add(found =>
        {
            if (found.Tokens is [var token] && !(int.TryParse(token.Value, out var number) && number >= least))
            {
                found.AddError($"{name} is {token.Value}; it must be a whole number from {least} on.");
            }
        });
        return option;
    }

    /// <summary>A duration in seconds, above zero.</summary>
    internal static Option<double> Seconds(string name, string description, double value)
    {
        var option = new Option<double>(name)
        { Description = description, HelpName = "SECONDS", DefaultValueFactory = _ => value };
        option.Validators.Add(found =>
        {
            if (found.Tokens is [var token] && !(double.TryParse(token.Value, out var number) && number > 0))
            {
                found.AddError($"{name} is {token.Value}; it must be above zero.");
            }
        });
        return option;
    }

    /// <summary>Values separated by commas.</summary>
    internal static Option<string> List(string name, string description, string value) =>
        new(name) { Description = description, HelpName = "LIST", DefaultValueFactory = _ => value };

    /// <summary>Rejects a list with a value that is not allowed.</summary>
    internal static Action<OptionResult> All(string name, Func<string, bool> isGood, string wanted) => found =>
    {
        if (found.Tokens is [var list] && list.Value.Split(',').FirstOrDefault(one => !isGood(one)) is { } wrong)
        {
            found.AddError($"{name} has '{wrong}'; wanted: {wanted}.");
        }
    };

    /// <summary>An option without a value, which is on if it is given.</summary>
    internal static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>The folder of another build, which is measured beside this one.</summary>
    internal static Option<DirectoryInfo?> Former()
    {
        var option = new Option<DirectoryInfo?>("--former")
        {
            Description = "The folder of another build of this program. Each contender of Mesh also runs in that build."
                + " That build must have the same command.",
            HelpName = "FOLDER",
        };
        option.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<DirectoryInfo>() is var folder && !File.Exists(Path.Combine(folder.FullName, LocalProgram.File)))
            {
                given.AddError($"--former is {folder}; it must be a folder that contains {LocalProgram.File}.");
            }
        });
        return option;
    }

    /// <summary>The limit of the wait for a quiet JIT compiler.</summary>
    internal static Option<double> JitTimeout() =>
        Seconds("--jit-timeout", "How long the windows of a cluster are repeated because the JIT compiler was not quiet in them.", 180);

    /// <summary>The file that gets the report as well as the console.</summary>
    internal static Option<FileInfo?> Document() =>
        new("--document") { Description = "A file to write the report to as well.", HelpName = "FILE" };
}
