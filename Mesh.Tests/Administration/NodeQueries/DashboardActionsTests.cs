using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>A form belongs to one action, for as long as its node accepts the form at all.</summary>
[Fast]
public sealed class DashboardActionsTests
{
    private readonly DashboardActions _actions = new();

    [Fact]
    public void Claim_Twice_ReturnsTheFirstAction()
    {
        var form = _actions.CreateId("shop-api-1");

        Assert.Equal(("a", "a"), (_actions.Claim(new(form, "a")).Action, _actions.Claim(new(form, "b")).Action));
        Assert.Equal("shop-api-1", DashboardActions.GetNode(form));
    }

    [Fact]
    public void Claim_AfterARestart_IsRefused()
    {
        _actions.CreateId("node1");

        Assert.Throws<CommandFailedException>(() => _actions.Claim(new(new DashboardActions().CreateId("node1"), "a")));
    }

    [Fact]
    public void Claim_OfAFormThatWasForgotten_IsRefused()
    {
        var form = _actions.CreateId("node1");
        _actions.Claim(new(form, "a"));
        for (var later = 0; later < DashboardActions.MaxSentForms; later++)
        {
            _actions.Claim(new(_actions.CreateId("node1"), "other"));
        }

        Assert.Throws<CommandFailedException>(() => _actions.Claim(new(form, "b")));
    }
}
