using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

/// <summary>The <c>.conf</c> files of release 0.9.0, without their comments. Deployments have copies of them, or of their lines.</summary>
public sealed partial class FormerReleaseTests
{
    [Fact]
    public void ANodeTakesEachOfTheirSettings()
    {
        var plan = Assert.Single(TestPlans.Of(1, Read("reference.conf") + Read("node.conf")));

        Assert.Equal(typeof(Mesh.Node.Services.Echo), plan.Options.DefinitionOf("echo").Type);
        Assert.Equal(typeof(Mesh.Node.Services.Sessions), plan.Options.DefinitionOf("sessions").Type);
    }

    [Theory]
    [InlineData("node.conf")]
    [InlineData("akka-defaults.conf")]
    [InlineData("akka-owned.conf")]
    [InlineData("serializers.conf")]
    public void EachTypeThatTheyNameIsFound(string file)
    {
        string[] names = [.. TypeName().Matches(Read(file)).Select(name => name.Value)];

        Assert.NotEmpty(names);
        Assert.All(names, name => Type.GetType(name, throwOnError: true));
    }

    private static string Read(string file, [CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "Release-0.9.0", file));

    [GeneratedRegex(@"Mesh\.[\w.]+, Mesh\.\w+")]
    private static partial Regex TypeName();
}
